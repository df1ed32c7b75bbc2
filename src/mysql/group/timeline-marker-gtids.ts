/**
 * Creates and identifies timelines. A GTID names one transaction only within one timeline: after a restore or
 * an accepted loss of data, the servers give the same GTIDs to other transactions. So each timeline begins
 * with a marker, an empty transaction with number 1 of a UUID of version 7. The marker travels with the data
 * in clones, backups and binary logs. Such a UUID begins with the time, so the newest marker sorts last.
 */
import { hash } from 'node:crypto';
import { EMPTY, type GtidSet, type Interval } from '../gtid.ts';

/**
 * The timeline id of data that has no timeline marker.
 *
 * Legacy (data of 256a944): That release wrote no timeline markers, so its data counts as being on the oldest
 * possible timeline.
 */
export const UNMARKED = '00000000-0000-0000-0000-000000000000';

/** Matches a UUID of version 7 (RFC 9562). The UUIDs that MySQL generates are of version 1. */
const VERSION_7 = /^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/;

const isMarker = ([source, [first, ...more]]: [string, readonly Interval[]]): boolean =>
  VERSION_7.test(source) && first?.[1] === 1 && more.length === 0;

/**
 * Returns the id of the timeline (history of transactions) that a GTID set is on. Each timeline begins with
 * an empty marker transaction, and the id is the UUID of the newest marker.
 */
export const timelineOf = (data: GtidSet): string =>
  [...data]
    .filter(isMarker)
    .map(([source]) => source)
    .sort()
    .at(-1) ?? UNMARKED;

/**
 * True if the GTID set has the marker transaction that began this timeline, so the data is on that timeline
 * or once was. Always true for UNMARKED, which stands for the time before any marker.
 */
export const descendsFrom = (data: GtidSet, timeline: string): boolean =>
  timeline === UNMARKED || data.has(timeline);

/**
 * Returns the GTID set without the empty transactions that mark the start of each timeline. If nothing
 * remains, the server holds no data.
 */
export const withoutMarkers = (data: GtidSet): GtidSet => new Map([...data].filter((one) => !isMarker(one)));

/**
 * Returns when a timeline began, in milliseconds since the epoch, from the timestamp in its version 7 UUID.
 * Returns 0 for UNMARKED.
 */
export const timeOf = (timeline: string): number =>
  Number.parseInt(timeline.slice(0, 13).replace('-', ''), 16);

/**
 * Returns the UUID of a new timeline that continues from this data. It sorts after all markers in the data,
 * even if the clock is behind. The result is deterministic, so `seed` must be unique among callers at the
 * same moment.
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

/**
 * Returns the first timeline of an empty server. It is derived from the server_uuid, so that `wasBegunBy` can
 * recognise it.
 */
export const firstTimeline = (now: Date, server: string): string => newTimeline(now, EMPTY, server);

/**
 * True if the data's first timeline began on the server with this server_uuid. No other volume has that
 * server_uuid, even after a clone or a restore.
 */
export const wasBegunBy = (data: GtidSet, server: string): boolean =>
  [...data].filter(isMarker).some(([marker]) => marker === firstTimeline(new Date(timeOf(marker)), server));
