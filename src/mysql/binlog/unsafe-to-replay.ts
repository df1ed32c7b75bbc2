/**
 * Detects transactions that are unsafe to replay: the binary log holds a statement instead of the rows that
 * it wrote, and the statement may write different rows on a restored backup. That can happen because a backup
 * lacks the rows of MEMORY tables and any external files, and because a replay may store the rows of a table
 * without a key in another order.
 */
import { microTimestamp } from '../../api/timestamp.ts';
import { tokensOf, unquoted } from '../sql/lexer.ts';
import { STATEMENT_EVENTS, typeOf } from './event-format.ts';
import type { Transaction } from './gtid-event.ts';
import { type Query, queryIn } from './query-event.ts';

/**
 * The kinds of unsafe transactions, each with its wording for messages. `lacksRows` is true if rows are known
 * to be missing from the binary log. For the other kinds a replay is usually correct, but that cannot be
 * verified.
 */
const KINDS = {
  engine: { lacksRows: true, did: (table: string) => `changed the engine of ${table}, which was not InnoDB` },
  tablespace: { lacksRows: true, did: (table: string) => `imported a tablespace into ${table}` },
  incident: { lacksRows: true, did: () => 'made changes that the server could not log' },
  numbering: { lacksRows: false, did: (table: string) => `numbered the rows of ${table} by AUTO_INCREMENT` },
  statement: { lacksRows: false, did: () => 'was logged in statement format' },
} as const;

export interface UnsafeTransaction {
  /**
   * Why the transaction is unsafe, as a key of KINDS. A later release may store kinds that this one lacks.
   */
  readonly kind: string;
  readonly gtid: string;
  /** The commit time in RFC 3339 format. */
  readonly committedAt: string;
  /**
   * The affected table. Its name is not stored in the bucket, because the index files of the binlog archive
   * are not encrypted.
   */
  readonly table?: string;
}

type Finding = { readonly kind: keyof typeof KINDS; readonly table?: string };

const kindOf = ({ kind }: UnsafeTransaction) => Object.entries(KINDS).find(([name]) => name === kind)?.[1];

export const lacksRows = (unsafe: UnsafeTransaction): boolean => kindOf(unsafe)?.lacksRows ?? true;

/** Describes an unsafe transaction for a message. The caller puts the word "transaction" before the text. */
export const describeUnsafeTransaction = (unsafe: UnsafeTransaction): string =>
  `${unsafe.gtid}, of ${unsafe.committedAt}, ${kindOf(unsafe)?.did(unsafe.table ?? 'a table') ?? 'is unsafe to replay'}`;

/**
 * The first keywords of logged statements that write rows. SELECT is among them, because MySQL logs the call
 * of a stored function that writes as a SELECT.
 */
const WRITES = ['INSERT', 'REPLACE', 'UPDATE', 'DELETE', 'WITH', 'SELECT'];

/**
 * Returns why an event is unsafe to replay, or undefined if it is safe. `event` has a type in
 * STATEMENT_EVENTS, and may be truncated.
 */
export function detectUnsafeTransaction(
  event: Buffer,
  { source, number, committedAt }: Transaction,
): UnsafeTransaction | undefined {
  const finding = findingIn(event);
  return finding && { ...finding, gtid: `${source}:${number}`, committedAt: microTimestamp(committedAt) };
}

function findingIn(event: Buffer): Finding | undefined {
  if (typeOf(event) === STATEMENT_EVENTS.incident) return { kind: 'incident' };
  if (typeOf(event) === STATEMENT_EVENTS.loadData) return { kind: 'statement' };
  const query = queryIn(event);
  // Nearly all query events are a BEGIN, so skip tokenizing for those.
  if (query.text === 'BEGIN') return undefined;
  const rest = tokensOf(query.text, query.backslashEscapes);
  const verb = rest.next().value?.toUpperCase() ?? '';
  if (WRITES.includes(verb)) return { kind: 'statement' };
  if (rest.next().value?.toUpperCase() !== 'TABLE') return undefined;
  // In row format, CREATE TABLE … SELECT is logged as a plain definition followed by rows. A SELECT here
  // therefore means statement format.
  if (verb === 'CREATE')
    return [...rest].some((token) => /^SELECT$/i.test(token)) ? { kind: 'statement' } : undefined;
  return verb === 'ALTER' ? unsafeAlter([...rest], query) : undefined;
}

/**
 * Returns why an ALTER TABLE is unsafe to replay, or undefined if it is safe. `tokens` starts at the table
 * name.
 */
function unsafeAlter(tokens: readonly string[], query: Query): Finding | undefined {
  const name = tokens.slice(0, tokens[1] === '.' ? 3 : 1).map(unquoted);
  const table = name.length > 1 ? name.join('') : `${query.database}.${name[0]}`;
  const words = tokens.slice(name.length).map(toWord).join(' ');
  if (IMPORTS.test(words)) return { kind: 'tablespace', table };
  // A conversion to InnoDB has the same text as an ordinary rebuild with ENGINE = InnoDB. Only the rebuild is
  // atomic DDL.
  if (!query.isAtomic && (query.isTruncated || NEW_ENGINE.test(words))) return { kind: 'engine', table };
  return numbersRows(words) ? { kind: 'numbering', table } : undefined;
}

/**
 * Normalizes a token for keyword matching. Quoted tokens become `?`, except for the engine names MEMORY and
 * HEAP: a conversion to them is safe, because no restore has the rows of such tables anyway.
 */
const toWord = (token: string): string =>
  /^['"`](?!(MEMORY|HEAP).$)/i.test(token) ? '?' : unquoted(token).toUpperCase();

const IMPORTS = /(^|, )IMPORT (PARTITION .* )?TABLESPACE\b/;
/** A lookbehind that excludes the positions where ENGINE or SERIAL would be an identifier, not a keyword. */
const NOT_AN_IDENTIFIER = String.raw`(?<!(?:\b(?:ADD|COLUMN|MODIFY|CHANGE|DROP|AFTER|TO|INDEX|KEY|UNIQUE)|\() )`;
const NEW_ENGINE = new RegExp(String.raw`${NOT_AN_IDENTIFIER}\bENGINE (?:= )?(?!MEMORY\b|HEAP\b)[\w?]`);
/** Matches an AUTO_INCREMENT or SERIAL column definition, but not the table option `AUTO_INCREMENT = n`. */
const AUTO_INCREMENT_COLUMN = new RegExp(
  String.raw`\bAUTO_INCREMENT\b(?! (= )?\d)|${NOT_AN_IDENTIFIER}(?<!, )\bSERIAL\b`,
);

/**
 * True if an ALTER TABLE may assign AUTO_INCREMENT values to existing rows that a replay cannot
 * reproduce. A table without a primary key holds its rows in insertion order, which differs from commit
 * order. And where the table had an AUTO_INCREMENT column before, the numbers can begin at its counter, which
 * the log does not record: an insert that failed or was rolled back advances it only on the source.
 */
function numbersRows(words: string): boolean {
  const clauses = words
    .split(/(?:^|, )(?=(?:ADD|MODIFY|CHANGE) )/)
    .filter((clause) => AUTO_INCREMENT_COLUMN.test(clause));
  return clauses.some((clause) => clause.startsWith('ADD ') || /\bPRIMARY KEY\b/.test(words));
}
