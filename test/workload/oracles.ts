/**
 * The checks of the load test, such as for outages, stale reads and lost rows. Each returns a message for
 * each violation.
 */
import { conditionOf, type MysqlStatus } from '../../src/api/mysql.ts';
import { offeredIn } from '../support/offers.ts';
import type { Write } from './app/events.ts';
import {
  agedReads,
  eventsIn,
  type Figures,
  figuresOf,
  type History,
  type StatusChange,
  secondsOf,
  statusesDuring,
  writeGaps,
} from './history.ts';

/** The limits that a run must stay within, in seconds. */
export interface Bounds extends Figures {
  /** How long writes may fail before the status must report it. */
  readonly unnoticed: number;
  readonly membersBack?: number;
}

/** The number of OOM kills in each container, as oom-kills.ts counts them. */
export type OomKills = ReadonlyMap<string, number>;

export const noOomKill = (before: OomKills, after: OomKills): string[] =>
  [...after].flatMap(([container, count]) =>
    Array.from({ length: count - (before.get(container) ?? 0) }, () => `an OOM kill in ${container}`),
  );

export function noLostRow(
  acknowledged: readonly Write[],
  member: string,
  stored: ReadonlySet<number>,
): string[] {
  const lost = acknowledged.filter(({ id }) => !stored.has(id));
  return lost
    .slice(0, 1)
    .map(({ table, id }) => `${member} lacks ${lost.length} acknowledged rows, first ${id} of ${table}`);
}

const FIGURES = [
  ['withoutWrites', 'no write passed for'],
  ['withoutReads', 'the read Service did not answer for'],
  ['staleness', 'a new connection to the read Service was behind by'],
] as const;

export function withinBounds(history: History, bounds: Figures): string[] {
  const figures = figuresOf(history);
  return FIGURES.filter(([key]) => figures[key] > bounds[key]).map(
    ([key, words]) => `${words} ${figures[key].toFixed(1)} s; the bound is ${bounds[key]} s`,
  );
}

const stateOf = ({ status }: StatusChange) => conditionOf(status, 'Ready')?.reason;
const isAllClear = (change: StatusChange): boolean =>
  stateOf(change) === 'Healthy' && conditionOf(change.status, 'Degraded')?.status !== 'True';

export function troubleIsReported(history: History, { unnoticed, staleness }: Bounds): string[] {
  const wasAllClear = (from: number, until = from) =>
    statusesDuring(history.statuses, { from, until }).some(isAllClear);
  const outage = writeGaps(history).find(
    (gap) => secondsOf(gap) > unnoticed && wasAllClear(gap.from + unnoticed * 1_000, gap.until),
  );
  // Reads on long-lived connections count here, because they still reach a lagging member after it has left
  // the read Service, and the status must report that lag.
  const stale = agedReads(history).findLast(
    ({ ageSeconds, at }) => ageSeconds > staleness && wasAllClear(at),
  );
  return [
    outage && `Healthy during ${secondsOf(outage).toFixed(1)} s without writes`,
    stale && `Healthy while server ${stale.serverId} was ${stale.ageSeconds.toFixed(1)} s behind`,
  ].filter((violation) => violation !== undefined);
}

/**
 * Checks that the status never suggests accept-data-loss, or says that the operator cannot log in
 * (LockedOut). Use it only for runs in which each member keeps its volume and its network, and a killed
 * server restarts at once.
 */
export function noFalseCause(history: History): string[] {
  const violations = statusesDuring(history.statuses, history).flatMap((change) => [
    ...offeredIn(change.status).map(
      (pod) => `${stateOf(change)} offers accept-data-loss for ${pod}, which runs`,
    ),
    ...(stateOf(change) === 'LockedOut' ? ['the operator was LockedOut'] : []),
  ]);
  return [...new Set(violations)];
}

/**
 * Checks that the status records no difference and no stopped applier. The workload has no statement that
 * MySQL applies differently on a secondary, so such a record is a false alarm.
 */
export const noFalseDifference = (status: MysqlStatus | undefined): string[] =>
  (status?.rowComparison?.divergences ?? []).map(
    ({ foundAt, causes }) => `the members were said to differ at ${foundAt}: ${causes.join(', ')}`,
  );

const workIn = (history: History) => eventsIn(history).filter((event) => event.kind === 'work');

/**
 * Checks that the status explains each transaction that was too large. It suits only runs without faults,
 * because a server forgets its rejections when it restarts.
 */
export function rejectionIsExplained(history: History, { unnoticed }: Bounds): string[] {
  const isExplained = (from: number) =>
    statusesDuring(history.statuses, { from, until: history.until }).some(
      ({ status }) => conditionOf(status, 'WritesRejected')?.reason === 'TransactionTooLarge',
    );
  return workIn(history)
    .filter(({ outcome, at }) => outcome === 'too-large' && at + unnoticed * 1_000 < history.until)
    .filter(({ beganAt }) => !isExplained(beganAt))
    .map(({ name }) => `the status does not say why ${name} was rejected`);
}

const MAY_BE_TOO_LARGE = ['batch-past-limit', 'batch-120mb'];

/**
 * Checks that each kind of work has succeeded at least once in a run without faults. A database that refused
 * the work would pass all other checks.
 */
export function workGetsDone(history: History): string[] {
  const judged = workIn(history).filter(({ outcome }) => outcome !== 'own-lock');
  return [...Map.groupBy(judged, ({ name }) => name)].flatMap(([name, attempts]) => {
    const fine = MAY_BE_TOO_LARGE.includes(name) ? ['done', 'too-large'] : ['done'];
    return attempts.some(({ outcome }) => fine.includes(outcome))
      ? []
      : `${name} never passed: ${attempts.at(-1)?.error}`;
  });
}
