/**
 * The rules for spec.sleep (docs/adr/0032). To fall asleep, they route new connections to the doorbell, wait,
 * and only then stop the members. To wake, they start the members and let the rules for a full outage
 * bootstrap the group.
 */
import { isReady } from '../../../api/pod-readiness.ts';
import type { SleepRecord } from '../../../api/sleep-state-annotation.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import { contains, parseGtidSet } from '../../../mysql/gtid.ts';
import { resumeWrites, shutdownStep } from '../../decide/archive-before-shutdown.ts';
import { names } from '../../decide/message-parts.ts';
import type { Conclusion, Rule } from '../../decide/rule-types.ts';
import type { Facts } from '../../facts/facts.ts';
import { serviceSelectorPatches } from './decide-service-selectors.ts';
import { writeSleepRecord } from './decide-statefulset-sleep-annotation.ts';
import { causeToWake, isWaking, keptAwakeBy } from './facts.ts';

/**
 * The wait between routing the Services to the doorbell and stopping the members. It lets kube-proxy update
 * every node, and lets the agents notice a client that connected in the meantime.
 */
const ROUTE_LAG_MS = 10_000;

const allMembersServe = ({ members, primary }: Facts): boolean =>
  primary !== undefined && members.every(({ steady }) => steady);

/** Starts to put an idle, healthy Mysql to sleep. This is the last rule before Healthy. */
export const startingToSleep: Rule = (facts) => {
  const { spec, size, replicas, at, observed } = facts;
  if (
    !spec.sleep ||
    observed.sleepRecord ||
    size !== replicas ||
    !allMembersServe(facts) ||
    keptAwakeBy(facts).length > 0
  )
    return undefined;
  const { generation } = observed.mysql.metadata;
  return {
    state: 'FallingAsleep',
    message: `No client has connected for ${spec.sleep.afterIdle}.`,
    transitional: true,
    actions: writeSleepRecord(facts, {
      phase: 'FallingAsleep',
      since: timestamp(at),
      generation,
      members: replicas,
    }),
  };
};

export const fallingAsleep: Rule = (facts) => {
  const {
    at,
    observed: { sleepRecord: record },
  } = facts;
  if (record?.phase !== 'FallingAsleep') return undefined;
  const step = (message: string, actions: Conclusion['actions'] = []): Conclusion => ({
    state: 'FallingAsleep',
    message,
    transitional: true,
    allowedWork: 'noObjects',
    actions,
  });
  const [obstacle] = allMembersServe(facts)
    ? [causeToWake(facts) ?? [], keptAwakeBy(facts)].flat()
    : ['a member is not ONLINE'];
  if (obstacle) {
    // Cancel the sleep only once the primary is writable again. Removing the sleep annotation makes the
    // doorbell pod relay its waiting clients to the primary, where their writes would fail.
    const isReadOnly = facts.primary?.report?.superReadOnly && resumeWrites(facts).length > 0;
    return step(
      `Staying awake after all: ${obstacle}.`,
      isReadOnly ? [] : writeSleepRecord(facts, undefined),
    );
  }

  const routing = 'Routing new connections to the doorbell before the members stop.';
  const { routedAt, ...unrouted } = record;
  if (serviceSelectorPatches(facts).length > 0)
    return step(routing, routedAt ? writeSleepRecord(facts, unrouted) : []);
  if (!routedAt) return step(routing, writeSleepRecord(facts, { ...record, routedAt: at.toISOString() }));
  if (at.getTime() - millisOf(routedAt) < ROUTE_LAG_MS) return step(routing);
  if (!facts.observed.mysql.status?.shutdown && !hasArchiveCaughtUp(facts, record))
    return step('Waiting until the last writes are archived.');
  const { waitsFor, ...last } = shutdownStep(facts);
  if (waitsFor) return { ...step(`Waiting until ${waitsFor}.`), ...last };
  const { forTenants: _, ...resting } = unrouted;
  return {
    ...last,
    ...step(
      'Stopping the members; their volumes stay.',
      writeSleepRecord(facts, { ...resting, phase: 'Asleep', since: timestamp(at) }, 0),
    ),
  };
};

/**
 * True if binlog archiving is off, or has caught up at some time since the Mysql began to fall asleep. That
 * shows that the archiver works, so the primary will be read-only only briefly while its last writes are
 * archived.
 */
const hasArchiveCaughtUp = ({ archive, primary }: Facts, { since }: SleepRecord): boolean =>
  !archive ||
  millisOf(archive.archiverStatus?.at) > millisOf(since) ||
  (primary !== undefined &&
    contains(parseGtidSet(archive.archiverStatus?.gtids ?? ''), primary.transactions));

export const asleep: Rule = (facts) => {
  const { size, replicas, memberViews, foreign, at, observed } = facts;
  const { sleepRecord: record, mysql } = observed;
  if (record?.phase !== 'Asleep' || size === 0) return undefined;
  const cause =
    replicas > 0
      ? 'the StatefulSet was scaled up'
      : memberViews.some(({ stuck }) => stuck)
        ? 'a pod does not end'
        : causeToWake(facts);
  // A spec that changed during sleep has not been validated yet, so no objects are written from it.
  const allowedWork =
    record.generation === mysql.metadata.generation && foreign.length === 0 ? 'all' : 'noObjects';
  // Wait for all old pods to terminate, or a starting member would find the remains of the old group.
  const ending = replicas > 0 ? [] : memberViews.filter(({ stuck }) => !stuck);
  if (ending.length > 0)
    return {
      state: cause ? 'Waking' : 'FallingAsleep',
      message: `Waiting for ${names(ending)} to end.`,
      transitional: true,
      allowedWork,
    };
  if (!cause)
    return {
      state: 'Asleep',
      message: 'No member runs. The next connection wakes it.',
      transitional: false,
      allowedWork,
    };
  return {
    state: 'Waking',
    message: `Starting the members: ${cause}.`,
    transitional: true,
    allowedWork: 'noObjects',
    actions: writeSleepRecord(
      facts,
      { ...record, phase: 'Waking', since: timestamp(at) },
      Math.max(record.members, replicas),
    ),
  };
};

/**
 * Completes a wake by removing the sleep record, which routes the Services back to the members. It first
 * waits for ready pods, so that the read Service has endpoints. Until then the doorbell relays clients to the
 * primary.
 */
export const awake: Rule = (facts) => {
  const { primary, members, observed } = facts;
  if (
    observed.sleepRecord?.phase !== 'Waking' ||
    observed.sleepRecord.forTenants ||
    !primary ||
    (isWaking(observed) &&
      !members.every(({ steady, pod, agent }) => steady && pod && (isReady(pod) || agent?.isAway)))
  )
    return undefined;
  return {
    state: 'Waking',
    message: 'Routing new connections to the members again.',
    transitional: true,
    allowedWork: 'noObjects',
    actions: writeSleepRecord(facts, undefined),
  };
};

/**
 * Keeps the state Waking while the primary already serves, so that planned changes wait until the wake is
 * complete.
 */
export const waking: Rule = ({ observed, primary }) =>
  primary && observed.sleepRecord?.phase === 'Waking'
    ? {
        state: 'Waking',
        message: `${primary.name} serves; waiting for the pods to be ready.`,
        transitional: true,
      }
    : undefined;
