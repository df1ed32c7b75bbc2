/**
 * Determines the UTC offsets of a server's SYSTEM time zone. The server reports only an abbreviation, and the
 * zone may come from TZ, a mount or the image. So the offsets are sampled over the range of a TIMESTAMP.
 */

import type { MemberSession } from '../sql/member-session.ts';
import { jsonIn } from '../sql/queryable.ts';

/** A time zone: maps a time in seconds since the epoch to the offset from then on, in seconds east of UTC. */
export type Zone = Readonly<Record<string, number>>;

const DAY = 86_400;
/** The value of TO_SECONDS('1970-01-01') in MySQL. */
const EPOCH = 719_528 * DAY;
/**
 * The first time to sample. All samples stay within the TIMESTAMP range, because CONVERT_TZ does not convert
 * other values.
 */
const FIRST = DAY;
const LAST = 2 ** 31 - DAY;

const every = (days: number): number[] =>
  Array.from({ length: Math.ceil((LAST - FIRST) / (days * DAY)) }, (_, index) => FIRST + index * days * DAY);

/**
 * Returns the UTC offset of the server's system time zone at each of the times. The query uses no table,
 * because a new primary blocks other queries until it has applied its backlog.
 */
async function offsetsAt({ server }: MemberSession, times: readonly number[]): Promise<Zone> {
  const clocks = times.map((time) => {
    const utc = new Date(time * 1_000).toISOString().slice(0, 19);
    return `TO_SECONDS(CONVERT_TZ('${utc}', '+00:00', 'SYSTEM'))`;
  });
  const [row] = await server.rows(`SELECT JSON_ARRAY(${clocks}) AS clocks LIMIT 1`);
  const reported = jsonIn<number[]>(row?.clocks) ?? [];
  return Object.fromEntries(
    reported.map((clock, index) => [times[index], clock - EPOCH - Number(times[index])]),
  );
}

/**
 * Samples the system time zone every 193 days, so that the samples drift through the seasons. That is cheap,
 * and enough to distinguish zones.
 */
export const sampleZone = (session: MemberSession): Promise<Zone> => offsetsAt(session, every(193));

/**
 * Returns every offset change of the system time zone, found to the second by bisection. An offset that lasts
 * less than three days may be missed.
 */
export async function readZone(session: MemberSession): Promise<Zone> {
  let known: Zone = {};
  for (let unknown = every(3); unknown.length > 0;) {
    known = { ...known, ...(await offsetsAt(session, unknown)) };
    unknown = changesIn(known).flatMap(([before, at]) =>
      at - before > 1 ? Math.floor((before + at) / 2) : [],
    );
  }
  return {
    0: known[FIRST] ?? 0,
    ...Object.fromEntries(changesIn(known).map(([, at]) => [at, known[at] ?? 0])),
  };
}

/**
 * Returns the pairs of adjacent sample times whose offsets differ. It relies on JavaScript listing integer
 * keys in ascending order.
 */
const changesIn = (zone: Zone): (readonly [before: number, at: number])[] =>
  Object.keys(zone)
    .map(Number)
    .flatMap((at, index, times) => {
      const before = times[index - 1] ?? at;
      return zone[before] === zone[at] ? [] : [[before, at] as const];
    });
