/**
 * The time zone that a server calls SYSTEM. It tells only an abbreviation, and the zone may come from TZ, a mount or the image. So its offsets are asked
 * for, over the years that a TIMESTAMP can hold.
 */

import type { MemberSession } from '../sql/member.ts';
import { jsonIn } from '../sql/queryable.ts';

/** Seconds east of UTC, by the second since 1970 from which they hold. */
export type Zone = Readonly<Record<string, number>>;

const DAY = 86_400;
/** TO_SECONDS('1970-01-01'). */
const EPOCH = 719_528 * DAY;
/** CONVERT_TZ leaves alone what lies outside the range of a TIMESTAMP. */
const [FIRST, LAST] = [DAY, 2 ** 31 - DAY];

const every = (days: number): number[] =>
  Array.from({ length: Math.ceil((LAST - FIRST) / (days * DAY)) }, (_, index) => FIRST + index * days * DAY);

/** Without any table: a new primary holds up other queries until it has applied its backlog. */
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

/** Enough to tell zones apart, and cheap. The samples drift through the seasons. */
export const sampleZone = (session: MemberSession): Promise<Zone> => offsetsAt(session, every(193));

/** Each change to the second, if its offset holds for three days. */
export async function readZone(session: MemberSession): Promise<Zone> {
  let known: Zone = {};
  for (let unknown = every(3); unknown.length > 0; ) {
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

/** Neighbours with different offsets. Integer keys come in ascending order. */
const changesIn = (zone: Zone): (readonly [before: number, at: number])[] =>
  Object.keys(zone)
    .map(Number)
    .flatMap((at, index, times) => {
      const before = times[index - 1] ?? at;
      return zone[before] === zone[at] ? [] : [[before, at] as const];
    });
