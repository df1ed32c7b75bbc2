/** Formats and parses the timestamps and durations in specs and statuses. */

/** Formats a time as Kubernetes does: in UTC, without fractional seconds. */
export const timestamp = (time: Date): string => time.toISOString().replace(/\.\d+Z$/, 'Z');

/**
 * Formats microseconds since the epoch as a UTC timestamp with six decimals, the precision of MySQL's commit
 * times.
 */
export const microTimestamp = (micros: number): string =>
  `${new Date(Math.floor(micros / 1_000)).toISOString().slice(0, -1)}${String(micros % 1_000).padStart(3, '0')}Z`;

const FRACTION_AND_ZONE = /T[\d:]+(?:\.(\d+))?(?:Z|[+-]\d\d:\d\d)$/i;

/**
 * Parses an RFC 3339 timestamp into microseconds since the epoch. Returns undefined if the text is malformed,
 * lacks a time zone and is thus ambiguous, or names a date that does not exist (`Date` would read February 31
 * as March 3).
 */
export function microsOf(text: string): number | undefined {
  const found = FRACTION_AND_ZONE.exec(text);
  const seconds = Math.floor(Date.parse(text) / 1_000);
  if (!found || Number.isNaN(seconds) || !isDay(text.slice(0, 10))) return undefined;
  return seconds * 1_000_000 + Number((found[1] ?? '').slice(0, 6).padEnd(6, '0'));
}

/** True if `day`, in the form 2026-12-17, is a date that exists. */
function isDay(day: string): boolean {
  const start = Date.parse(`${day}T00:00:00Z`);
  return !Number.isNaN(start) && new Date(start).toISOString().startsWith(day);
}

/** Parses a timestamp into milliseconds since the epoch. Returns 0 if it is missing or invalid. */
export const millisOf = (time: string | undefined): number => Date.parse(time ?? '') || 0;

/** Converts a duration in the CRD's format, such as 30m, 6h or 1h30m, into milliseconds. */
export function durationOf(text: string): number {
  const [, hours = 0, minutes = 0] = /^(?:(\d+)h)?(?:(\d+)m)?$/.exec(text) ?? [];
  return (Number(hours) * 60 + Number(minutes)) * 60_000;
}
