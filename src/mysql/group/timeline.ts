/**
 * Timelines. A GTID names one transaction only within one timeline of the data: after a restore, or after a loss was accepted, the servers give the
 * same GTIDs to other transactions. So each timeline begins with a marker: an empty transaction, number 1 of a UUID of version 7. The marker goes
 * wherever the data go: with a clone, a backup and a binary log. That UUID begins with the time, so the newest marker is the greatest.
 */
import { hash } from 'node:crypto';
import { EMPTY, type GtidSet, type Interval } from '../gtid.ts';

/** The timeline of data that were made before there were markers. */
export const UNMARKED = '00000000-0000-0000-0000-000000000000';

/** RFC 9562. The UUIDs that MySQL makes for itself are of version 1. */
const VERSION_7 = /^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/;

const isMarker = ([source, [first, ...more]]: [string, readonly Interval[]]): boolean =>
  VERSION_7.test(source) && first?.[1] === 1 && more.length === 0;

/** The timeline that data with these transactions belong to. */
export const timelineOf = (data: GtidSet): string =>
  [...data]
    .filter(isMarker)
    .map(([source]) => source)
    .sort()
    .at(-1) ?? UNMARKED;

/** Whether these data are on that timeline, or once were. Any data may have been UNMARKED. */
export const descendsFrom = (data: GtidSet, timeline: string): boolean =>
  timeline === UNMARKED || data.has(timeline);

/** What clients have written. A server that has only markers holds no data. */
export const withoutMarkers = (data: GtidSet): GtidSet => new Map([...data].filter((one) => !isMarker(one)));

/** When a timeline began, in milliseconds since 1970; 0 for UNMARKED. */
export const timeOf = (timeline: string): number =>
  Number.parseInt(timeline.slice(0, 13).replace('-', ''), 16);

/**
 * A timeline that begins with these data. Its marker is greater than all that they have, also when the clock is behind. The same arguments give the
 * same one; `seed` is what nobody else has at this moment.
 */
export function newTimeline(now: Date, data: GtidSet, seed: string): string {
  const time = Math.max(now.getTime(), timeOf(timelineOf(data)) + 1);
  const random = hash('sha256', `${seed} ${time}`, 'hex');
  const variant = (8 + (Number.parseInt(random.slice(0, 1), 16) % 4)).toString(16);
  const begin = time.toString(16).padStart(12, '0');
  return [
    begin.slice(0, 8),
    begin.slice(8),
    `7${random.slice(1, 4)}`,
    `${variant}${random.slice(4, 7)}`,
    random.slice(7, 19),
  ].join('-');
}

/** The timeline that a server without transactions begins. It is made of the server_uuid, so that `wasBegunBy` can tell. */
export const firstTimeline = (now: Date, server: string): string => newTimeline(now, EMPTY, server);

/** Whether these data began empty on the server with this server_uuid. No other volume has it, also after a clone or a restore. */
export const wasBegunBy = (data: GtidSet, server: string): boolean =>
  [...data].filter(isMarker).some(([marker]) => marker === firstTimeline(new Date(timeOf(marker)), server));
