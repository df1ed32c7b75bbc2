/**
 * No member is in a group. Every member must answer before one may start a group: the member whose executed and received transactions
 * contain those of all others. The choice is recorded in the status by compare-and-swap, and a later reconcile that finds it still true acts on it
 * (docs/adr/0003). These rules also start the group of a new cluster (NotBootstrapped), where all sets are empty.
 */

import { isPromoted } from '../../api/mysql.ts';
import type { State } from '../../api/reasons.ts';
import { firstTimeline, newTimeline, timelineOf, UNMARKED } from '../../mysql/group/timeline.ts';
import { contains, formatGtidSet, type GtidSet, parseGtidSet, subtract } from '../../mysql/gtid.ts';
import type { StartKind } from '../../mysql/members.ts';
import { type Facts, recordOf } from '../facts/facts.ts';
import type { Answering } from '../facts/member-view.ts';
import { isRefusedAgainAndAgain, mustWait } from '../facts/refusals.ts';
import { isWaking } from '../features/sleep/facts.ts';
import { awaiting } from './awaiting.ts';
import type { Rule } from './conclusion.ts';
import { missingNotes } from './declared-lost.ts';
import { withoutGroup } from './not-bootstrapped.ts';
import { replace } from './rolling-out.ts';
import { AFTER_TOTAL_LOSS, acceptLossOf, names, troubles } from './sentences.ts';
import { isStartingReplication, startsStandalone } from './standalone.ts';
import { unknownAvailability } from './unreachable.ts';

/** A silent member may hold the last writes. */
export const silentMembers: Rule = (facts) => {
  if (!facts.bootstrapPlan || facts.silent.length === 0) return undefined;
  const { transitional, wayOut } = awaiting(facts, facts.silent);
  const finding =
    unknownAvailability(facts) ??
    'No member is known to be in a group, and all must answer before it can be bootstrapped.';
  const why = isWaking(facts.observed) ? 'The members start after their sleep' : `${finding} Still missing`;
  return {
    state: 'FullOutage',
    message: `${why}: ${troubles(facts.silent)}.${wayOut}`,
    transitional,
  };
};

/** A member that is being cloned or deleted has not had its last word. */
export const busyMembers: Rule = (facts) => {
  if (!facts.bootstrapPlan) return undefined;
  // once its loss is accepted, a member that is being deleted and does not answer is no longer waited for
  const busy = facts.members.filter(
    ({ name, deleting, answer }) =>
      answer?.cloning || (deleting && (answer || !facts.acceptedLosses.has(name))),
  );
  const cloning = busy.filter(({ answer }) => answer?.cloning);
  return busy.length === 0
    ? undefined
    : {
        state: withoutGroup(facts),
        message: `Waiting for ${names(busy)}: a clone or a deletion is under way.${cloning.length > 0 ? ` ${troubles(cloning)}.` : ''}`,
        transitional: true,
      };
};

/**
 * The volumes that had every acknowledged write are gone: only the user can say whether to go on without. When nobody holds anything, this means to
 * begin with an empty database, and there may be a better way.
 */
export const lostWrites: Rule = (facts) => {
  const { lost = [], isEmpty } = facts.bootstrapPlan ?? {};
  if (lost.length === 0) return undefined;
  const acceptance = acceptLossOf(facts, lost);
  const message = isEmpty
    ? `The data of this Mysql are gone: no volume in the cluster holds any. ${wayBack(facts)} To begin with an empty database instead, ${acceptance}.`
    : `The last writes may have been on ${names(lost)} alone, whose data is gone. A restore of the backup under another name may still have them. To go on with what the others hold, and lose those writes, ${acceptance}.`;
  return { state: 'FullOutage', message, transitional: false };
};

function wayBack({ spec, observed }: Facts): string {
  const again = 'delete the Mysql and its empty volume claims, and apply it again';
  if (spec.follow && !isPromoted(observed.mysql))
    return `To copy them from ${spec.follow.host} once more, ${again} (${AFTER_TOTAL_LOSS}).`;
  return spec.backup
    ? `To restore them from the bucket, ${again} with spec.restore: {}${spec.follow ? ' in place of spec.follow' : ''} (${AFTER_TOTAL_LOSS}).`
    : 'Without spec.backup, there is nothing to restore from.';
}

/** No member answers with any data of its own. */
export const nothingLeft: Rule = (facts) => {
  if (facts.bootstrapPlan?.counted.length !== 0) return undefined;
  const half = facts.members.filter((view) => view.halfCloned);
  const unasked = facts.claims.filter(
    ({ name }) => !facts.members.some((one) => one.name === name && one.answer),
  );
  const wayOut =
    unasked.length > 0
      ? `. ${names(unasked.map(({ identity }) => identity))} may hold the only copy: bring back ${names(unasked)}, or see ${AFTER_TOTAL_LOSS}.`
      : `, and nobody else holds any. ${wayBack(facts)} To begin with an empty database instead, delete their volume claims and pods.`;
  return half.length > 0
    ? {
        state: 'FullOutage',
        message: `An interrupted clone erased the data of ${names(half)}${wayOut}`,
        transitional: false,
      }
    : {
        state: withoutGroup(facts),
        message: `No member answers: waiting for ${names(facts.members)}.`,
        transitional: !facts.members.some(({ stuck }) => stuck),
      };
};

/** Members hold transactions that no single member has: only the user can say which ones may be lost. */
export const divergedMembers: Rule = (facts) => {
  if (!facts.bootstrapPlan || facts.bootstrapPlan.starter) return undefined;
  const { counted, everything } = facts.bootstrapPlan;
  const lacks = counted.map(
    ({ name, transactions }) => `${name} lacks ${formatGtidSet(subtract(everything, transactions))}`,
  );
  return {
    state: withoutGroup(facts),
    message: `No member has every transaction: ${lacks.join('; ')}. Save what you need from each. To go on and lose what some members hold alone, name those: ${acceptLossOf(facts, [{ name: '<member>,…' }])}.`,
    transitional: false,
  };
};

/**
 * The new group will use the GTIDs of lost transactions for others. The volumes of lost members are marked first, so that their data is
 * recognised when it comes back.
 */
export const notingLost: Rule = (facts) => {
  const starter = facts.bootstrapPlan?.starter;
  const notes = starter ? missingNotes(facts, starter) : [];
  return starter && notes.length > 0
    ? {
        state: withoutGroup(facts),
        message: `${starter.name} has every transaction that counts; recording the lost members first.`,
        transitional: true,
        actions: notes,
      }
    : undefined;
};

/** The choice is recorded before anybody acts on it, so that two functions cannot start two groups, nor begin two timelines. */
export const choosingStarter: Rule = (facts) => {
  const starter = facts.bootstrapPlan?.starter;
  if (!starter) return undefined;
  const record = facts.bootstrapRecord?.member === starter.name ? facts.bootstrapRecord : undefined;
  // no group has run since a timeline was chosen for this member: it may have committed the timeline marker already
  const timeline = record?.history ?? timelineToBegin(facts, starter);
  if (record?.executed === starter.answer.executed && record.history === timeline && !record.done)
    return undefined;
  const standalone = startsStandalone(facts, starter);
  return {
    state: starting(facts),
    message: `${starter.name} has every transaction and is chosen to bootstrap the group.`,
    transitional: true,
    bootstrap: {
      ...recordOf(starter.answer, facts.at),
      ...(timeline ? { history: timeline } : {}),
      ...(standalone ? { standalone } : {}),
      ...(record?.growth ? { growth: record.growth } : {}),
    },
  };
};

/** New data begin a timeline, and so does a loss: the group will give the GTIDs of lost transactions to others. Otherwise the last one goes on. */
function timelineToBegin(facts: Facts, { transactions, answer }: Answering): string | undefined {
  if (transactions.size === 0) return firstTimeline(facts.at, answer.uuid);
  const hasLost = facts.acceptedLosses.size > 0 || wentBack(facts, transactions);
  if (!hasLost && timelineOf(transactions) !== UNMARKED) return undefined;
  const { uid, resourceVersion } = facts.observed.mysql.metadata;
  return newTimeline(facts.at, transactions, `${uid} ${resourceVersion}`);
}

/** Something is archived that no member has any more: somebody has put an old snapshot of the volumes back, or the disks have lost what they kept. */
function wentBack({ archive }: Facts, transactions: GtidSet): boolean {
  const { history: timeline, gtids = '' } = archive?.archiverStatus ?? {};
  return timeline === timelineOf(transactions) && !contains(transactions, parseGtidSet(gtids));
}

/**
 * The server of the chosen member runs and answers, but no group can be started on it, as with a setting that Group Replication does not
 * accept. A pod of an old template is replaced, as its successor may have the cure.
 */
export const refusedStart: Rule = (facts) => {
  const starter = facts.bootstrapPlan?.starter;
  if (!starter || !isRefused(starter, facts)) return undefined;
  if (starter.isNewest === false)
    return replace(starter, 'cannot bootstrap the group and is outdated: replacing it');
  return {
    state: withoutGroup(facts),
    message: `${facts.bootstrapRecord?.standalone ? 'The standalone server cannot start' : 'The group cannot be bootstrapped'}: ${troubles([starter])}. Retrying every few minutes.`,
    transitional: false,
    actions: mustWait(starter.answer) ? [] : [bootstrap(starter, facts)],
  };
};

/** The recorded member has every transaction: it starts the group. */
export const startingGroup: Rule = (facts) => {
  const starter = facts.bootstrapPlan?.starter;
  return (
    starter && {
      state: starting(facts),
      message: `${starter.name} ${facts.bootstrapRecord?.standalone ? 'starts as a standalone server' : 'bootstraps the group'}.${lastFailure(starter, facts)}`,
      transitional: true,
      actions: [bootstrap(starter, facts)],
    }
  );
};

/** A start that is slow to fail would take minutes to count as refused. */
const lastFailure = (starter: Answering, facts: Facts): string =>
  starter.answer.refused?.failed === kindOfStart(facts)
    ? ` The last attempt failed: ${troubles([starter])}.`
    : '';

const kindOfStart = ({ bootstrapRecord }: Facts): StartKind =>
  bootstrapRecord?.standalone ? 'standalone' : 'group';

const starting = (facts: Facts): State => (isStartingReplication(facts) ? 'ScalingUp' : withoutGroup(facts));

const bootstrap = ({ member, answer }: Answering, { bootstrapRecord, users, readOnly, observed }: Facts) =>
  ({
    do: 'bootstrap',
    member,
    data: {
      expected: answer.executed,
      history: bootstrapRecord?.history,
      ...(bootstrapRecord?.standalone ? { standalone: bootstrapRecord.standalone } : {}),
      ...(readOnly ? { readOnly } : {}),
      ...(observed.sleepNote && users ? { logins: users.wanted.users } : {}),
    },
  }) as const;

/** Refusals that are older than the choice came from attempts to join, so they do not count. */
function isRefused({ answer }: Answering, { bootstrapRecord, at }: Facts): boolean {
  const { refused } = answer;
  if (!refused || !bootstrapRecord || !isRefusedAgainAndAgain(answer)) return false;
  // nor do those of a group keep a member from serving alone
  if (bootstrapRecord.standalone && refused.failed !== 'standalone') return false;
  // a growth has its own pauses, in which the member serves; the log still counts its earlier attempts
  if (bootstrapRecord.growth && !refused.failed) return false;
  return at.getTime() - refused.secondsAgo * 1_000 >= Date.parse(bootstrapRecord.at);
}
