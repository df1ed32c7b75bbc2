/**
 * Validates and parses the five-field schedules of CronJobs. The Croner library parses them, but it accepts
 * much that Kubernetes rejects, so they are validated here first.
 */
import { Cron } from 'croner';

/** Parses a cron schedule that has already been validated. The default time zone is UTC. */
export const scheduleOf = (text: string, timezone = 'UTC'): Cron =>
  new Cron(text, { mode: '5-part', timezone, sloppyRanges: true });

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const DAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
const FIELDS: readonly {
  readonly least: number;
  readonly most: number;
  readonly names?: readonly string[];
}[] = [
  { least: 0, most: 59 },
  { least: 0, most: 23 },
  { least: 1, most: 31 },
  { least: 1, most: 12, names: MONTHS },
  { least: 0, most: 6, names: DAYS },
];

/** Returns the error message of Kubernetes for an invalid cron schedule, or undefined for a valid one. */
export function cronScheduleError(text: string): string | undefined {
  // Macros such as @daily are accepted without a check.
  if (text.startsWith('@')) return undefined;
  const fields = text.trim().split(/\s+/);
  if (fields.length !== FIELDS.length)
    return `expected exactly 5 fields, found ${fields.length}: [${fields.join(' ')}]`;
  const parts = fields.flatMap((field, index) => field.split(',').map((part) => ({ part, index })));
  return parts.map(({ part, index }) => partFault(part, index)).find((fault) => fault !== undefined);
}

/**
 * Returns the error in one comma-separated part of a cron field, if any. A part is a number, a range or a
 * star, with an optional step: `5`, `1-5`, `*`, `0-30/10`.
 */
function partFault(part: string, index: number): string | undefined {
  const { least = 0, most = 0, names = [] } = FIELDS[index] ?? {};
  const [range = '', step, ...slashes] = part.split('/');
  const [first = '', last, ...hyphens] = range.split('-');
  if (slashes.length > 0) return `too many slashes: ${part}`;
  if (hyphens.length > 0) return `too many hyphens: ${part}`;
  const any = first === '*' || first === '?';
  const texts = [
    ...(any ? [] : [first, ...(last === undefined ? [] : [last])]),
    ...(step === undefined ? [] : [step]),
  ];
  const numberOf = (one: string) => {
    const named = names.indexOf(one.toLowerCase());
    return named >= 0 ? named + least : Number(one);
  };
  const wrong = texts.find((one) => !/^\d+$/.test(one) && !names.includes(one.toLowerCase()));
  if (wrong !== undefined)
    return `failed to parse int from ${wrong}: strconv.Atoi: parsing "${wrong}": invalid syntax`;
  if (step !== undefined && Number(step) === 0) return `step of range should be a positive number: ${part}`;
  if (any) return undefined;
  const start = numberOf(first);
  const end = numberOf(last ?? first);
  if (start < least) return `beginning of range (${start}) below minimum (${least}): ${part}`;
  if (end > most) return `end of range (${end}) above maximum (${most}): ${part}`;
  return start > end ? `beginning of range (${start}) beyond end of range (${end}): ${part}` : undefined;
}
