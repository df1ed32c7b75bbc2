/**
 * Finds what is unsafe to replay: the log has a statement in place of the rows that it wrote, and on a restored backup that statement may write others.
 * A backup has no rows of MEMORY tables and no files from outside, and a replay has its own order of rows without a key.
 */
import { microTimestamp } from '../../api/timestamp.ts';
import { tokensOf, unquoted } from '../sql/lexer.ts';
import { TELLS, typeOf } from './events.ts';
import { type Query, queryIn } from './query.ts';
import type { Transaction } from './transaction.ts';

/** `lacksRows`: they are known not to be in the log. Otherwise a replay is mostly right, and nobody can tell. */
const KINDS = {
  engine: { lacksRows: true, did: (table: string) => `changed the engine of ${table}, which was not InnoDB` },
  tablespace: { lacksRows: true, did: (table: string) => `imported a tablespace into ${table}` },
  incident: { lacksRows: true, did: () => 'made changes that the server could not log' },
  numbering: { lacksRows: false, did: (table: string) => `numbered the rows of ${table} by AUTO_INCREMENT` },
  statement: { lacksRows: false, did: () => 'was logged in statement format' },
} as const;

export interface Unsafe {
  /** A key of KINDS. A later release may write others. */
  readonly kind: string;
  readonly gtid: string;
  /** In RFC 3339. */
  readonly committedAt: string;
  /** Not kept in the bucket, whose indexes are not encrypted. */
  readonly table?: string;
}

type Finding = { readonly kind: keyof typeof KINDS; readonly table?: string };

const kindOf = ({ kind }: Unsafe) => Object.entries(KINDS).find(([name]) => name === kind)?.[1];

export const lacksRows = (unsafe: Unsafe): boolean => kindOf(unsafe)?.lacksRows ?? true;

/** To follow the word "transaction". */
export const whatItDid = (unsafe: Unsafe): string =>
  `${unsafe.gtid}, of ${unsafe.committedAt}, ${kindOf(unsafe)?.did(unsafe.table ?? 'a table') ?? 'is unsafe to replay'}`;

/** A function that writes is logged as SELECT. */
const WRITES = ['INSERT', 'REPLACE', 'UPDATE', 'DELETE', 'WITH', 'SELECT'];

/** `event`: one of TELLS, or its beginning. Undefined: it is safe. */
export function unsafeIn(event: Buffer, { source, number, committedAt }: Transaction): Unsafe | undefined {
  const finding = findingIn(event);
  return finding && { ...finding, gtid: `${source}:${number}`, committedAt: microTimestamp(committedAt) };
}

function findingIn(event: Buffer): Finding | undefined {
  if (typeOf(event) === TELLS.incident) return { kind: 'incident' };
  if (typeOf(event) === TELLS.loadData) return { kind: 'statement' };
  const query = queryIn(event);
  // nearly all of them
  if (query.text === 'BEGIN') return undefined;
  const rest = tokensOf(query.text, query.backslashEscapes);
  const verb = rest.next().value?.toUpperCase() ?? '';
  if (WRITES.includes(verb)) return { kind: 'statement' };
  if (rest.next().value?.toUpperCase() !== 'TABLE') return undefined;
  // in row format, CREATE TABLE … SELECT is logged as the definition and its rows
  if (verb === 'CREATE')
    return [...rest].some((token) => /^SELECT$/i.test(token)) ? { kind: 'statement' } : undefined;
  return verb === 'ALTER' ? unsafeAlter([...rest], query) : undefined;
}

/** `tokens`: from the name of the table on. */
function unsafeAlter(tokens: readonly string[], query: Query): Finding | undefined {
  const name = tokens.slice(0, tokens[1] === '.' ? 3 : 1).map(unquoted);
  const table = name.length > 1 ? name.join('') : `${query.database}.${name[0]}`;
  const words = tokens.slice(name.length).map(toWord).join(' ');
  if (IMPORTS.test(words)) return { kind: 'tablespace', table };
  // the text does not tell a conversion from the usual rebuild by ENGINE = InnoDB
  if (!query.isAtomic && (query.isCut || NEW_ENGINE.test(words))) return { kind: 'engine', table };
  return numbersRows(words) ? { kind: 'numbering', table } : undefined;
}

/** Of what is quoted, only the name of the engine whose rows no restore has can matter. */
const toWord = (token: string): string =>
  /^['"`](?!(MEMORY|HEAP).$)/i.test(token) ? '?' : unquoted(token).toUpperCase();

const IMPORTS = /(^|, )IMPORT (PARTITION .* )?TABLESPACE\b/;
/** ENGINE and SERIAL may also be names, as they are after these. */
const NO_NAME = String.raw`(?<!(?:\b(?:ADD|COLUMN|MODIFY|CHANGE|DROP|AFTER|TO|INDEX|KEY|UNIQUE)|\() )`;
const NEW_ENGINE = new RegExp(String.raw`${NO_NAME}\bENGINE (?:= )?(?!MEMORY\b|HEAP\b)[\w?]`);
/** Not the table option, which a number follows. */
const COUNTS = new RegExp(String.raw`\bAUTO_INCREMENT\b(?! (= )?\d)|${NO_NAME}(?<!, )\bSERIAL\b`);

/** Rows are numbered in the order of the primary key. A table that had none has them in the order of their insertion, which is not that of their commit. */
function numbersRows(words: string): boolean {
  if (/\bDROP PRIMARY KEY\b/.test(words)) return false;
  const clauses = words.split(/(?:^|, )(?=(?:ADD|MODIFY|CHANGE) )/).filter((clause) => COUNTS.test(clause));
  return clauses.some((clause) => clause.startsWith('ADD ') || /\bPRIMARY KEY\b/.test(words));
}
