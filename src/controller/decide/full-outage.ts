/**
 * The rules that bootstrap a group when no member is in one. All members must respond first. The bootstrap
 * member is the one whose executed and received transactions include those of all others. The choice is
 * recorded in the status by compare-and-swap, and a later reconcile acts on it if it is still valid
 * (docs/adr/0003). The same rules bootstrap a new cluster (NotBootstrapped), where all GTID sets are empty.
 */

import { isPromoted } from '../../api/mysql.ts';
import type { State } from '../../api/reasons.ts';
import { firstTimeline, newTimeline, timelineOf, UNMARKED } from '../../mysql/group/timeline-marker-gtids.ts';
import { contains, formatGtidSet, type GtidSet, parseGtidSet, subtract } from '../../mysql/gtid.ts';
import type { StartKind } from '../../mysql/members-interface.ts';
import { isCloneOfNoConcern } from '../facts/clones-in-progress.ts';
import { type Facts, newBootstrapRecord } from '../facts/facts.ts';
import { isInJoinBackoff, isRepeatedlyRefused } from '../facts/join-backoff.ts';
import type { RespondingMember } from '../facts/member-view.ts';
import { isWaking } from '../features/sleep/facts.ts';
import { markLostVolumes } from './fence-members-declared-lost.ts';
import {
  AFTER_TOTAL_LOSS,
  acceptDataLossInstruction,
  awaitingAllMembers,
  describeMemberProblems,
  hasSingleMember,
  names,
} from './message-parts.ts';
import { adviceOnMissing } from './missing-member-advice.ts';
import { stateWithoutGroup } from './not-bootstrapped.ts';
import { replaceMemberPod } from './rolling-out.ts';
import type { Rule } from './rule-types.ts';
import { isStartingReplication, startsStandalone } from './standalone.ts';
import { unknownAvailability } from './unreachable-member-messages.ts';

/** Delays the bootstrap while any member does not respond, because that member may have the latest writes. */
export const awaitingUnresponsiveMembers: Rule = (facts) => {
  if (!facts.bootstrapPlan || facts.unresponsive.length === 0) return undefined;
  const { transitional, wayOut } = adviceOnMissing(facts, facts.unresponsive);
  const doubt = unknownAvailability(facts);
  const finding = doubt ? `${doubt} Still missing` : awaitingAllMembers(facts);
  const why = isWaking(facts.observed) ? 'The Mysql starts after its sleep' : finding;
  return {
    state: 'FullOutage',
    message: `${why}: ${describeMemberProblems(facts.unresponsive)}.${wayOut}`,
    transitional,
  };
};

/** Delays the bootstrap while a member is being cloned or deleted, because its report is not final. */
export const busyMembers: Rule = (facts) => {
  if (!facts.bootstrapPlan) return undefined;
  // Do not wait for a terminating member that does not respond, once the user has accepted its loss.
  const busy = facts.members.filter(
    (view) =>
      (view.report?.cloning && !isCloneOfNoConcern(view, facts)) ||
      (view.deleting && (view.report || !facts.acceptedLosses.has(view.name))),
  );
  const cloning = busy.filter(({ report }) => report?.cloning);
  const cause =
    hasSingleMember(facts) && cloning.length === 0
      ? 'it is the only member, and its pod is being replaced'
      : 'a clone or a deletion is under way';
  return busy.length === 0
    ? undefined
    : {
        state: stateWithoutGroup(facts),
        message: `Waiting for ${names(busy)}: ${cause}.${cloning.length > 0 ? ` ${describeMemberProblems(cloning)}.` : ''}`,
        transitional: true,
      };
};

/**
 * Matches if the volumes that had every acknowledged write are gone. Only the user can decide to continue
 * without them. If no member has any data, continuing means an empty database, so the message first suggests
 * how to get the data back.
 */
export const lostWrites: Rule = (facts) => {
  const { lost = [], isEmpty } = facts.bootstrapPlan ?? {};
  if (lost.length === 0) return undefined;
  const acceptance = acceptDataLossInstruction(facts, lost);
  const message = isEmpty
    ? `The data of this Mysql are gone: no volume in the cluster holds any. ${restoreAdvice(facts)} To begin with an empty database instead, ${acceptance}.`
    : `The last writes may have been on ${names(lost)} alone, whose data is gone. A restore of the backup under another name may still have them. To go on with what the others hold, and lose those writes, ${acceptance}.`;
  return { state: 'FullOutage', message, transitional: false };
};

function restoreAdvice({ spec, observed }: Facts): string {
  const again = 'delete the Mysql and its empty volume claims, and apply it again';
  if (spec.follow && !isPromoted(observed.mysql))
    return `To copy them from ${spec.follow.host} once more, ${again} (${AFTER_TOTAL_LOSS}).`;
  return spec.backup
    ? `To restore them from the bucket, ${again} with spec.restore: {}${spec.follow ? ' in place of spec.follow' : ''} (${AFTER_TOTAL_LOSS}).`
    : 'Without spec.backup, there is nothing to restore from.';
}

/** Matches if there is no candidate for the bootstrap, because no member responds with usable data. */
export const noBootstrapCandidate: Rule = (facts) => {
  if (facts.bootstrapPlan?.counted.length !== 0) return undefined;
  const half = facts.members.filter((view) => view.halfCloned);
  const unasked = facts.claims.filter(
    ({ name }) => !facts.members.some((one) => one.name === name && one.report),
  );
  const wayOut =
    unasked.length > 0
      ? `. ${names(unasked.map(({ identity }) => identity))} may hold the only copy: bring back ${names(unasked)}, or see ${AFTER_TOTAL_LOSS}.`
      : `, and no other member holds any. ${restoreAdvice(facts)} To begin with an empty database instead, delete their volume claims and pods.`;
  return half.length > 0
    ? {
        state: 'FullOutage',
        message: `An interrupted clone erased the data of ${names(half)}${wayOut}`,
        transitional: false,
      }
    : {
        state: stateWithoutGroup(facts),
        message: `No member answers: waiting for ${names(facts.members)}.`,
        transitional: !facts.members.some(({ stuck }) => stuck),
      };
};

/**
 * Matches if no single member has all transactions. Only the user can decide which transactions may be lost.
 */
export const divergedMembers: Rule = (facts) => {
  if (!facts.bootstrapPlan || facts.bootstrapPlan.bootstrapMember) return undefined;
  const { counted, allTransactions } = facts.bootstrapPlan;
  const lacks = counted.map(
    ({ name, transactions }) => `${name} lacks ${formatGtidSet(subtract(allTransactions, transactions))}`,
  );
  return {
    state: stateWithoutGroup(facts),
    message: `No member has every transaction: ${lacks.join('; ')}. Save what you need from each. To go on and lose what only some members hold, name those members: ${acceptDataLossInstruction(facts, [{ name: '<member>,…' }])}.`,
    transitional: false,
  };
};

/**
 * Before the bootstrap, annotates the volume claims of the members that the user has declared lost. The new
 * group will reuse the GTIDs of the lost transactions, so only the annotation identifies the old data if such
 * a member comes back.
 */
export const markingLost: Rule = (facts) => {
  const bootstrapMember = facts.bootstrapPlan?.bootstrapMember;
  const marks = bootstrapMember ? markLostVolumes(facts, bootstrapMember) : [];
  return bootstrapMember && marks.length > 0
    ? {
        state: stateWithoutGroup(facts),
        message: `${bootstrapMember.name} has every transaction that is to be kept; recording the lost members first.`,
        transitional: true,
        actions: marks,
      }
    : undefined;
};

/**
 * Records the bootstrap member in the status before any reconcile acts on the choice. This keeps two
 * reconciler instances from starting two groups or two timelines.
 */
export const choosingBootstrapMember: Rule = (facts) => {
  const bootstrapMember = facts.bootstrapPlan?.bootstrapMember;
  if (!bootstrapMember) return undefined;
  const record = facts.bootstrapRecord?.member === bootstrapMember.name ? facts.bootstrapRecord : undefined;
  // Reuse the ID of the new timeline if the status already records one for this member. An interrupted
  // bootstrap may have committed the marker transaction that begins that timeline.
  const timeline = record?.history ?? timelineToBegin(facts, bootstrapMember);
  if (record?.executed === bootstrapMember.report.executed && record.history === timeline && !record.done)
    return undefined;
  const standalone = startsStandalone(facts, bootstrapMember);
  return {
    state: starting(facts),
    message: hasSingleMember(facts)
      ? `${bootstrapMember.name} answers, and is about to serve clients.`
      : `${bootstrapMember.name} has every transaction and is chosen to bootstrap the group.`,
    transitional: true,
    bootstrap: {
      ...newBootstrapRecord(bootstrapMember.report, facts.at),
      ...(timeline ? { history: timeline } : {}),
      ...(standalone ? { standalone } : {}),
      ...(record?.growth ? { growth: record.growth } : {}),
    },
  };
};

/**
 * Returns the ID of the timeline that this bootstrap begins, or undefined if the current timeline continues.
 * Empty data and data without a timeline marker begin one. So does a loss of data, because the group will
 * reuse the GTIDs of the lost transactions.
 */
function timelineToBegin(facts: Facts, { transactions, report }: RespondingMember): string | undefined {
  if (transactions.size === 0) return firstTimeline(facts.at, report.uuid);
  const hasLost = facts.acceptedLosses.size > 0 || isBehindArchive(facts, transactions);
  if (!hasLost && timelineOf(transactions) !== UNMARKED) return undefined;
  const { uid, resourceVersion } = facts.observed.mysql.metadata;
  return newTimeline(facts.at, transactions, `${uid} ${resourceVersion}`);
}

/**
 * True if the binlog archive has transactions that the members no longer have. Either the volumes were
 * restored from an old snapshot, or the disks lost writes.
 */
function isBehindArchive({ archive }: Facts, transactions: GtidSet): boolean {
  const { history: timeline, gtids = '' } = archive?.archiverStatus ?? {};
  return timeline === timelineOf(transactions) && !contains(transactions, parseGtidSet(gtids));
}

/**
 * Matches if the bootstrap member responds but repeatedly fails to bootstrap, for example because Group
 * Replication rejects a setting. A pod with an old template is replaced, because the new template may fix the
 * cause. Otherwise the bootstrap is retried with backoff.
 */
export const bootstrapKeepsFailing: Rule = (facts) => {
  const bootstrapMember = facts.bootstrapPlan?.bootstrapMember;
  if (!bootstrapMember || !isRefused(bootstrapMember, facts)) return undefined;
  if (bootstrapMember.isNewest === false)
    return replaceMemberPod(bootstrapMember, 'cannot bootstrap the group and is outdated: replacing it');
  return {
    state: stateWithoutGroup(facts),
    message: `${facts.bootstrapRecord?.standalone ? 'The standalone server cannot start' : 'The group cannot be bootstrapped'}: ${describeMemberProblems([bootstrapMember])}. Retrying every few minutes.`,
    transitional: false,
    actions: isInJoinBackoff(bootstrapMember.report) ? [] : [bootstrap(bootstrapMember, facts)],
  };
};

/** Bootstraps the group on the member that is recorded in the status, which has every transaction. */
export const startingGroup: Rule = (facts) => {
  const bootstrapMember = facts.bootstrapPlan?.bootstrapMember;
  return (
    bootstrapMember && {
      state: starting(facts),
      message: `${bootstrapMember.name} ${describeStart(facts)}.${lastFailure(bootstrapMember, facts)}`,
      transitional: true,
      actions: [bootstrap(bootstrapMember, facts)],
    }
  );
};

function describeStart(facts: Facts): string {
  if (facts.bootstrapRecord?.standalone) return 'starts as a standalone server';
  return hasSingleMember(facts) ? 'starts as the only member' : 'bootstraps the group';
}

/**
 * Returns a sentence on the last failed start, if there is one. Without it, a start that fails slowly would
 * show no error for minutes, until `bootstrapKeepsFailing` matches.
 */
const lastFailure = (bootstrapMember: RespondingMember, facts: Facts): string =>
  bootstrapMember.report.refused?.failed === kindOfStart(facts)
    ? ` The last attempt failed: ${describeMemberProblems([bootstrapMember])}.`
    : '';

const kindOfStart = ({ bootstrapRecord }: Facts): StartKind =>
  bootstrapRecord?.standalone ? 'standalone' : 'group';

const starting = (facts: Facts): State =>
  isStartingReplication(facts) ? 'ScalingUp' : stateWithoutGroup(facts);

/**
 * The maximum number of users that the operator logs in as before a bootstrap, unless a sleeping Mysql is
 * waking. Hundreds of logins would prolong an outage. The member's agent logs in as the other users a few
 * seconds later.
 */
const MAX_LOGINS = 32;

/**
 * Returns the bootstrap's option `logins`: the users of `spec.users` that the operator logs in as first. A
 * restart empties the cache of caching_sha2_password, and until a login has refilled it, mysqld refuses a
 * client that uses neither TLS nor the server's public key.
 */
function loginsBefore({ report }: RespondingMember, { users, observed }: Facts) {
  // An empty gtid_executed means that the Mysql is new, so its accounts have not been created yet.
  if (!users || report.executed === '') return {};
  return { logins: users.wanted.users.slice(0, observed.sleepRecord ? undefined : MAX_LOGINS) };
}

function bootstrap(responding: RespondingMember, facts: Facts) {
  const { member, report } = responding;
  const { bootstrapRecord, readOnly } = facts;
  return {
    do: 'bootstrap',
    member,
    data: {
      expected: report.executed,
      history: bootstrapRecord?.history,
      ...(bootstrapRecord?.standalone ? { standalone: bootstrapRecord.standalone } : {}),
      ...(readOnly ? { readOnly } : {}),
      ...loginsBefore(responding, facts),
    },
  } as const;
}

/**
 * True if the bootstrap member has repeatedly failed to start. Failures from before it was chosen came from
 * attempts to join, so they do not count.
 */
function isRefused({ report }: RespondingMember, { bootstrapRecord, at }: Facts): boolean {
  const { refused } = report;
  if (!refused || !bootstrapRecord || !isRepeatedlyRefused(report)) return false;
  // Failures to start a group must not keep the member from starting standalone.
  if (bootstrapRecord.standalone && refused.failed !== 'standalone') return false;
  // When a standalone member is converted to a group, ignore failures that only its error log shows. They
  // come from earlier attempts at the conversion, which has its own backoff.
  if (bootstrapRecord.growth && !refused.failed) return false;
  return at.getTime() - refused.secondsAgo * 1_000 >= Date.parse(bootstrapRecord.at);
}
