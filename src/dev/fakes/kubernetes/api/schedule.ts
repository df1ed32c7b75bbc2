/** Schedules of CronJobs: five fields. Croner reads them, but it also takes much that Kubernetes refuses, so they are checked here first. */
import { Cron } from 'croner';

/** Times of a valid schedule; in UTC when there is no time zone. */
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

/** What Kubernetes says against a schedule, in its own words; undefined: nothing. */
export function scheduleFault(text: string): string | undefined {
  // words such as @daily
  if (text.startsWith('@')) return undefined;
  const fields = text.trim().split(/\s+/);
  if (fields.length !== FIELDS.length)
    return `expected exactly 5 fields, found ${fields.length}: [${fields.join(' ')}]`;
  const parts = fields.flatMap((field, index) => field.split(',').map((part) => ({ part, index })));
  return parts.map(({ part, index }) => partFault(part, index)).find((fault) => fault !== undefined);
}

/** A part is a number, a range or a star, and may have a step: `5`, `1-5`, `*`, `0-30/10`. */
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
  const [start, end] = [numberOf(first), numberOf(last ?? first)];
  if (start < least) return `beginning of range (${start}) below minimum (${least}): ${part}`;
  if (end > most) return `end of range (${end}) above maximum (${most}): ${part}`;
  return start > end ? `beginning of range (${start}) beyond end of range (${end}): ${part}` : undefined;
}
