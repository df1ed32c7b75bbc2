/**
 * Parses a binlog query event, which holds a statement as text. The format is in MySQL's
 * libs/mysql/binlog/event/statement_events.h.
 */
import { HEADER, LENGTH_AT, STATEMENT_EVENTS, typeOf } from './event-format.ts';

export interface Query {
  /** The session's default database, or an empty string if it had none. */
  readonly database: string;
  readonly text: string;
  /** True if `text` is only the beginning of the statement. */
  readonly isTruncated: boolean;
  /**
   * True for atomic DDL, which commits together with its binlog event. Only InnoDB supports atomic DDL, so
   * the statement involved no table of another engine.
   */
  readonly isAtomic: boolean;
  /** False if the statement ran with the SQL mode NO_BACKSLASH_ESCAPES. */
  readonly backslashEscapes: boolean;
}

const THREAD_ID_AT = HEADER;
const DATABASE_LENGTH_AT = HEADER + 8;
const VARIABLES_LENGTH_AT = HEADER + 11;
const VARIABLES_AT = HEADER + 13;
const CHECKSUM = 4;

const CODE = {
  sqlMode: 1,
  charset: 4,
  timeZone: 5,
  catalog: 6,
  invoker: 11,
  databases: 12,
  microseconds: 13,
  ddlXid: 17,
} as const;
/** The sizes in bytes of the fixed-length status variables that can precede `ddlXid`, by their type code. */
const FIXED_LENGTHS: Readonly<Record<number, number>> = {
  0: 4,
  1: 8,
  3: 4,
  4: 6,
  7: 2,
  8: 2,
  9: 8,
  10: 4,
  13: 3,
  16: 1,
};
/** The database count that a query event carries when it affects too many databases to list their names. */
const TOO_MANY_DATABASES = 254;
const NO_BACKSLASH_ESCAPES = 1 << 20;

/**
 * Parses a query event. The buffer may be truncated, as long as it reaches the start of the statement text.
 */
export function queryIn(event: Buffer): Query {
  const databaseAt = VARIABLES_AT + event.readUInt16LE(VARIABLES_LENGTH_AT);
  const databaseEnd = databaseAt + event.readUInt8(DATABASE_LENGTH_AT);
  const end = event.readUInt32LE(LENGTH_AT) - CHECKSUM;
  let isAtomic = false;
  let backslashEscapes = true;
  for (let at = VARIABLES_AT; at < databaseAt; at = nextVariable(event, at)) {
    isAtomic ||= event[at] === CODE.ddlXid;
    if (event[at] === CODE.sqlMode) backslashEscapes = !(event.readUInt32LE(at + 1) & NO_BACKSLASH_ESCAPES);
  }
  return {
    database: event.toString('utf8', databaseAt, databaseEnd),
    text: event.toString('utf8', databaseEnd + 1, end),
    isTruncated: event.length < end,
    isAtomic,
    backslashEscapes,
  };
}

/** A statement as bytes, with the session's settings that are needed to read it. */
export interface RawStatement extends Pick<Query, 'database' | 'backslashEscapes'> {
  readonly bytes: Buffer;
  /** The ID of a collation of `character_set_client`, or 0 if the event has none. */
  readonly collation: number;
  readonly ansiQuotes: boolean;
}

const ANSI_QUOTES = 4;
/** The size of the fields that a LOAD DATA event has between those of a query event and its variables. */
const LOAD_DATA_FIELDS = 13;

const variablesAt = (event: Buffer): number =>
  VARIABLES_AT + (typeOf(event) === STATEMENT_EVENTS.loadData ? LOAD_DATA_FIELDS : 0);

/** Returns the offset of the statement's text in a query or LOAD DATA event. */
export const statementAt = (event: Buffer): number =>
  variablesAt(event) + event.readUInt16LE(VARIABLES_LENGTH_AT) + event.readUInt8(DATABASE_LENGTH_AT) + 1;

/** Parses a query or LOAD DATA event, whose checksum has been removed, without decoding its text. */
export function rawStatementIn(event: Buffer): RawStatement {
  const databaseAt = variablesAt(event) + event.readUInt16LE(VARIABLES_LENGTH_AT);
  let sqlMode = 0;
  let collation = 0;
  for (let at = variablesAt(event); at < databaseAt; at = nextVariable(event, at)) {
    if (event[at] === CODE.sqlMode) sqlMode = event.readUInt32LE(at + 1);
    if (event[at] === CODE.charset) collation = event.readUInt16LE(at + 1);
  }
  return {
    database: event.toString('utf8', databaseAt, statementAt(event) - 1),
    bytes: event.subarray(statementAt(event)),
    collation,
    ansiQuotes: (sqlMode & ANSI_QUOTES) !== 0,
    backslashEscapes: (sqlMode & NO_BACKSLASH_ESCAPES) === 0,
  };
}

/** Returns the CONNECTION_ID() of the thread that has logged the event, which on a replica is an applier. */
export const sessionIn = (event: Buffer): number => event.readUInt32LE(THREAD_ID_AT);

/** What CURRENT_TIMESTAMP meant in a statement. */
export interface StatementClock {
  /** The seconds since 1970, in the form that `SET timestamp` takes. */
  readonly timestamp: string;
  /** The session's time zone. MySQL logs it only if the statement has used it. */
  readonly timeZone: string | undefined;
}

export function clockIn(event: Buffer): StatementClock {
  const databaseAt = variablesAt(event) + event.readUInt16LE(VARIABLES_LENGTH_AT);
  let microseconds = 0;
  let timeZone: string | undefined;
  for (let at = variablesAt(event); at < databaseAt; at = nextVariable(event, at)) {
    if (event[at] === CODE.microseconds) microseconds = event.readUIntLE(at + 1, 3);
    if (event[at] === CODE.timeZone) timeZone = event.toString('utf8', at + 2, nextVariable(event, at));
  }
  return { timestamp: `${event.readUInt32LE(0)}.${String(microseconds).padStart(6, '0')}`, timeZone };
}

/**
 * Returns the offset of the status variable after the one at `at`, or Infinity if the length of the one at
 * `at` is unknown.
 */
function nextVariable(event: Buffer, at: number): number {
  const code = event.readUInt8(at);
  const afterText = (from: number): number => from + 1 + event.readUInt8(from);
  switch (code) {
    case CODE.timeZone:
    case CODE.catalog:
      return afterText(at + 1);
    case CODE.invoker:
      return afterText(afterText(at + 1));
    case CODE.databases: {
      const count = event.readUInt8(at + 1);
      let next = at + 2;
      for (let left = count === TOO_MANY_DATABASES ? 0 : count; left > 0; left -= 1)
        next = event.indexOf(0, next) + 1 || Number.POSITIVE_INFINITY;
      return next;
    }
    default:
      return at + 1 + (FIXED_LENGTHS[code] ?? Number.POSITIVE_INFINITY);
  }
}
