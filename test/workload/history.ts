/** What was seen during a part of a run, and the figures that follow from it. Times are milliseconds since 1970. */
import type { MysqlStatus } from '../../src/api/mysql.ts';
import type { AppEvent, Read, Write } from './app/events.ts';

export interface Span {
  readonly from: number;
  readonly until: number;
}

export interface StatusChange {
  readonly at: number;
  readonly status: MysqlStatus | undefined;
}

/** The span is what counts. The lists are in order, and may begin before it. */
export interface History extends Span {
  readonly events: readonly AppEvent[];
  readonly statuses: readonly StatusChange[];
}

export const secondsOf = ({ from, until }: Span): number => (until - from) / 1_000;
const most = (values: readonly number[]): number => values.reduce((a, b) => Math.max(a, b), 0);

export const eventsIn = ({ events, from, until }: History): AppEvent[] =>
  events.filter(({ at }) => at >= from && at <= until);

/** With the one that held at its beginning. */
export const statusesDuring = (statuses: readonly StatusChange[], { from, until }: Span): StatusChange[] =>
  statuses.filter(
    ({ at }, index) => at <= until && (statuses[index + 1]?.at ?? Number.POSITIVE_INFINITY) > from,
  );

export const isHeartbeat = (event: AppEvent): event is Write =>
  event.kind === 'write' && event.table === 'heartbeats';

/** Also before the first and after the last, so that an outage without an end counts. */
function gapsBetween(history: History, counts: (event: AppEvent) => boolean): Span[] {
  const times = eventsIn(history).flatMap((event) => (counts(event) ? event.at : []));
  return [history.from, ...times].map((from, index) => ({ from, until: times[index] ?? history.until }));
}

export const writeGaps = (history: History): Span[] => gapsBetween(history, isHeartbeat);

/** By bisection: an hour has tens of thousands of heartbeats, and as many reads. */
function firstAfter(heartbeats: readonly Write[], id: number): Write | undefined {
  let [low, high] = [0, heartbeats.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((heartbeats[middle]?.id ?? id) > id) high = middle;
    else low = middle + 1;
  }
  return heartbeats[low];
}

/** The age of a read is the time for which the oldest heartbeat that it missed had been acknowledged. */
export function agedReads(history: History): (Read & { readonly ageSeconds: number })[] {
  const heartbeats = history.events.filter(isHeartbeat);
  return eventsIn(history)
    .filter((event) => event.kind === 'read')
    .map((read) => {
      const missed = firstAfter(heartbeats, read.heartbeat);
      return { ...read, ageSeconds: Math.max(0, secondsOf({ from: missed?.at ?? read.at, until: read.at })) };
    });
}

/** The worst of each, in seconds. Reads are those of new connections to the read Service. */
export interface Figures {
  readonly withoutWrites: number;
  readonly withoutReads: number;
  /** It leaves out the time in which the status says that reads are stale. */
  readonly staleness: number;
}

export const isAnswer = (event: AppEvent): boolean =>
  event.kind === 'crowded-out' || (event.kind === 'read' && event.isNewConnection);

/** True if the status said at that time that all secondaries lag, which then stay in the read Service. */
function isReportedStale({ statuses }: History, at: number): boolean {
  const { status } = statuses.findLast((change) => change.at <= at) ?? {};
  return status?.conditions?.some(({ message }) => message.includes('reads are stale')) ?? false;
}

export const figuresOf = (history: History): Figures => ({
  withoutWrites: most(writeGaps(history).map(secondsOf)),
  withoutReads: most(gapsBetween(history, isAnswer).map(secondsOf)),
  staleness: most(
    agedReads(history).map((read) =>
      read.isNewConnection && !isReportedStale(history, read.at) ? read.ageSeconds : 0,
    ),
  ),
});
