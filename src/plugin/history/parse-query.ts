/** Validates the filters on the command line of `kubectl mysql history`, and turns them into a query. */
import { CHANGE_KINDS, type ChangeKind, type HistoryQuery, MAX_LIMIT } from '../../api/history.ts';
import { microsOf, microTimestamp } from '../../api/timestamp.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import { CommandError } from '../client/kubectl.ts';
import { parseQualifiedTable } from '../client/parse-table-name.ts';

type SingleFlag = 'since' | 'since-time' | 'until' | 'until-time' | 'min-size' | 'limit';
type RepeatedFlag = 'database' | 'table' | 'kind' | 'column' | 'session';
export type HistoryFlags = Readonly<
  Partial<Record<SingleFlag, string> & Record<RepeatedFlag, readonly string[]>>
>;

const DEFAULT_LIMIT = 50;

/** The units of Go's durations, which kubectl takes, and days. */
const MICROS_PER_UNIT: Readonly<Record<string, number>> = {
  ns: 1e-3,
  us: 1,
  µs: 1,
  ms: 1e3,
  s: 1e6,
  m: 60e6,
  h: 3_600e6,
  d: 86_400e6,
};
const DURATION_PART = /(\d+(?:\.\d*)?|\.\d+)(ns|us|µs|ms|s|m|h|d)/g;

/** Returns the query, in which durations count back from `now`. Throws CommandError for an invalid flag. */
export function parseQuery(flags: HistoryFlags, now: Date): HistoryQuery {
  const nowMicros = now.getTime() * 1_000;
  const since = boundOf('since', flags, nowMicros);
  const until = boundOf('until', flags, nowMicros);
  if (since !== undefined && since > (until ?? nowMicros))
    throw new CommandError(
      `the period begins at ${microTimestamp(since)}, after its end at ${microTimestamp(until ?? nowMicros)}: check the order of the times and their time zone`,
    );
  const { kind, column: columns, session, 'min-size': size, limit } = flags;
  const kinds = kind?.flatMap((list) => list.split(',')).map(kindOf);
  if (columns?.includes('')) throw new CommandError('--column takes the name of a column');
  if (columns && kinds && !kinds.includes('update'))
    throw new CommandError('--column finds only updates: leave out --kind');
  return {
    ...(since !== undefined && { since: microTimestamp(since) }),
    ...(until !== undefined && { until: microTimestamp(until) }),
    ...tablesOf(flags),
    ...(kinds && { kinds }),
    ...(columns && { columns }),
    ...(session && { sessions: session.flatMap((list) => list.split(',')).map(sessionOf) }),
    ...(size !== undefined && { minBytes: bytesOf(size) }),
    limit: limit === undefined ? DEFAULT_LIMIT : limitOf(limit),
  };
}

function tablesOf({
  database: [given] = [],
  table: names,
}: HistoryFlags): Pick<HistoryQuery, 'database' | 'tables'> {
  if (names?.includes('')) throw new CommandError('--table takes the name of a table');
  let database = given;
  const tables = names?.flatMap((name) => {
    const qualified = parseQualifiedTable(name);
    // With --database, a dot may be part of the table's own name.
    if (given) return qualified?.database === given ? [name, qualified.table] : name;
    if (!name.includes('.')) return name;
    if (!qualified)
      throw new CommandError(
        `--table takes TABLE or DATABASE.TABLE, not "${name}". Put a name with a dot in backquotes, as in 'shop.\`log.2026\`'`,
      );
    database ??= qualified.database;
    if (database !== qualified.database)
      throw new CommandError('--table takes tables of one database: search each database by itself');
    return qualified.table;
  });
  return { ...(database && { database }), ...(tables && { tables }) };
}

function sessionOf(text: string): number {
  if (/^\d{1,10}$/.test(text)) return Number(text);
  throw new CommandError(`--session takes a number from the column SESSION, not "${text}"`);
}

/** Returns one end of the period in microseconds since 1970, or undefined if it is open. */
function boundOf(flag: 'since' | 'until', flags: HistoryFlags, now: number): number | undefined {
  const duration = flags[flag];
  const time = flags[`${flag}-time`];
  if (time === undefined)
    return duration === undefined ? undefined : Math.max(0, now - microsIn(duration, flag));
  if (duration !== undefined) throw new CommandError(`use only one of --${flag} and --${flag}-time`);
  const micros = microsOf(time);
  if (micros !== undefined) return Math.max(0, micros);
  throw new CommandError(
    `--${flag}-time takes a time with its zone, such as 2026-12-17T14:00:00Z, not "${time}"`,
  );
}

function microsIn(duration: string, flag: string): number {
  if (duration === '' || duration.replace(DURATION_PART, '') !== '')
    throw new CommandError(
      `--${flag} takes a duration such as 90s, 1h30m or 2d, not "${duration}". For a time, use --${flag}-time`,
    );
  let micros = 0;
  for (const [, count, unit = ''] of duration.matchAll(DURATION_PART))
    micros += Number(count) * (MICROS_PER_UNIT[unit] ?? 0);
  return Math.round(micros);
}

function kindOf(text: string): ChangeKind {
  const kind = CHANGE_KINDS.find((one) => one === text.toLowerCase());
  if (kind) return kind;
  throw new CommandError(
    `--kind takes one of ${CHANGE_KINDS.join(', ')}, not "${text}". DROP, TRUNCATE and ALTER are ddl`,
  );
}

function bytesOf(text: string): number {
  const bytes = Math.ceil(quantity(text) ?? Number.NaN);
  // In a quantity, `m` means thousandths, which is surely a slip for `M`.
  if (Number.isSafeInteger(bytes) && bytes >= 0 && !/[num]$/.test(text)) return bytes;
  throw new CommandError(`--min-size takes a size such as 500k, 10M or 1Gi, not "${text}"`);
}

function limitOf(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) <= MAX_LIMIT) return Number(text);
  throw new CommandError(`--limit takes a whole number from 1 to ${MAX_LIMIT}, not "${text}"`);
}
