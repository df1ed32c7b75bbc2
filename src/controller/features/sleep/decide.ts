/**
 * spec.sleep (docs/adr/0032). To fall asleep: route the clients to the doorbell, requeue, and only then stop. To wake: start the members,
 * and let the rules of a full outage bootstrap the group.
 */
import { isReady } from '../../../api/ready.ts';
import type { SleepNote } from '../../../api/sleep.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import { contains, parseGtidSet } from '../../../mysql/gtid.ts';
import type { Conclusion, Rule } from '../../decide/conclusion.ts';
import { names } from '../../decide/sentences.ts';
import { resumeWrites, shutdownStep } from '../../decide/shutdown.ts';
import type { Facts } from '../../facts/facts.ts';
import { writeNote } from './decide-note.ts';
import { route } from './decide-routes.ts';
import { causeToWake, isWaking, keptAwakeBy } from './facts.ts';

/** Milliseconds for every node's kube-proxy to follow the Services, and for the agents to notice a client that came before that. */
const ROUTE_LAG = 10_000;

const isWhole = ({ members, primary }: Facts): boolean =>
  primary !== undefined && members.every(({ steady }) => steady);

/** The last rule before Healthy. */
export const startingToSleep: Rule = (facts) => {
  const { spec, size, replicas, at, observed } = facts;
  if (
    !spec.sleep ||
    observed.sleepNote ||
    size !== replicas ||
    !isWhole(facts) ||
    keptAwakeBy(facts).length > 0
  )
    return undefined;
  const { generation } = observed.mysql.metadata;
  return {
    state: 'FallingAsleep',
    message: `No client has connected for ${spec.sleep.afterIdle}.`,
    transitional: true,
    actions: writeNote(facts, {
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
    observed: { sleepNote: note },
  } = facts;
  if (note?.phase !== 'FallingAsleep') return undefined;
  const step = (message: string, actions: Conclusion['actions'] = []): Conclusion => ({
    state: 'FallingAsleep',
    message,
    transitional: true,
    allowedWork: 'noObjects',
    actions,
  });
  const [obstacle] = isWhole(facts)
    ? [causeToWake(facts) ?? [], keptAwakeBy(facts)].flat()
    : ['a member is not ONLINE'];
  if (obstacle) {
    // without the note, the doorbell relays its clients to the primary
    const isReadOnly = facts.primary?.answer?.superReadOnly && resumeWrites(facts).length > 0;
    return step(`Staying awake after all: ${obstacle}.`, isReadOnly ? [] : writeNote(facts, undefined));
  }

  const routing = 'Routing new connections to the doorbell before the members stop.';
  const { routedAt, ...unrouted } = note;
  if (route(facts).length > 0) return step(routing, routedAt ? writeNote(facts, unrouted) : []);
  if (!routedAt) return step(routing, writeNote(facts, { ...note, routedAt: at.toISOString() }));
  if (at.getTime() - millisOf(routedAt) < ROUTE_LAG) return step(routing);
  if (!facts.observed.mysql.status?.shutdown && !isArchived(facts, note))
    return step('Waiting until the last writes are archived.');
  const { waitsFor, ...last } = shutdownStep(facts);
  if (waitsFor) return { ...step(`Waiting until ${waitsFor}.`), ...last };
  const { forTenants: _, ...resting } = unrouted;
  return {
    ...last,
    ...step(
      'Stopping the members; their volumes stay.',
      writeNote(facts, { ...resting, phase: 'Asleep', since: timestamp(at) }, 0),
    ),
  };
};

/** The archive was complete after the clients had left. So the archiver works, and the primary will not be read-only for long. */
const isArchived = ({ archive, primary }: Facts, { since }: SleepNote): boolean =>
  !archive ||
  millisOf(archive.archiverStatus?.at) > millisOf(since) ||
  (primary !== undefined &&
    contains(parseGtidSet(archive.archiverStatus?.gtids ?? ''), primary.transactions));

export const asleep: Rule = (facts) => {
  const { size, replicas, memberViews, foreign, at, observed } = facts;
  const { sleepNote: note, mysql } = observed;
  if (note?.phase !== 'Asleep' || size === 0) return undefined;
  const cause =
    replicas > 0
      ? 'the StatefulSet was scaled up'
      : memberViews.some(({ stuck }) => stuck)
        ? 'a pod does not end'
        : causeToWake(facts);
  // nobody has judged a changed spec yet
  const allowedWork =
    note.generation === mysql.metadata.generation && foreign.length === 0 ? 'all' : 'noObjects';
  // a member that starts while the others leave would find the rest of a group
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
    actions: writeNote(
      facts,
      { ...note, phase: 'Waking', since: timestamp(at) },
      Math.max(note.members, replicas),
    ),
  };
};

/** The Services go back only when the read Service has its members: until then the doorbell relays to the primary. */
export const awake: Rule = (facts) => {
  const { primary, members, observed } = facts;
  if (
    observed.sleepNote?.phase !== 'Waking' ||
    observed.sleepNote.forTenants ||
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
    actions: writeNote(facts, undefined),
  };
};

/** Planned changes wait for the end of the wake. */
export const waking: Rule = ({ observed, primary }) =>
  primary && observed.sleepNote?.phase === 'Waking'
    ? {
        state: 'Waking',
        message: `${primary.name} serves; waiting for the pods to be ready.`,
        transitional: true,
      }
    : undefined;
