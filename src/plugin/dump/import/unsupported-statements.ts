/**
 * Lists the statements that an import refuses: features of MariaDB or of other engines that have no MySQL
 * equivalent, and statements that read a file on the client. The server would reject most of them too, but
 * without suggesting a remedy.
 */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import type { Statement } from '../parse/classify-statements.ts';
import { NAME, pattern } from '../parse/search-outside-quotes.ts';

interface Refusal {
  readonly kind: Statement['kind'];
  readonly what: RegExp;
  /** Returns the message for the user, given the first capture group of the pattern `what`. */
  readonly why: (found: string) => string;
}

const SEQUENCE = 'MySQL has no sequences: remove them from the dump, and use AUTO_INCREMENT columns';

const REFUSALS: readonly Refusal[] = [
  {
    kind: 'create table',
    what: pattern`\bENGINE\s*=\s*(MRG_MyISAM|MERGE|FEDERATED|BLACKHOLE|CONNECT|SPIDER|SPHINX|OQGRAPH)\b`,
    why: (engine) =>
      `a table with ENGINE=${engine} has no rows of its own and cannot become InnoDB: remove it from the dump`,
  },
  {
    kind: 'other',
    what: pattern`^\s*(?:(?:CREATE (?:OR REPLACE )?|DROP )SEQUENCE\b|(?:DO|SELECT) SETVAL\s*\(\s*\x60)`,
    why: () => SEQUENCE,
  },
  {
    kind: 'create table',
    what: pattern`\bDEFAULT\b[\s(]*(?:nextval\s*\(|NEXT VALUE FOR\b)|\)[^()]*\bSEQUENCE\s*=\s*1[^()]*$`,
    why: () => SEQUENCE,
  },
  {
    kind: 'create table',
    what: pattern`\bWITH SYSTEM VERSIONING\b`,
    why: () =>
      'MySQL has no system-versioned tables: copy the history that you need into a plain table, run ALTER TABLE ... DROP SYSTEM VERSIONING on a copy of the source, and dump that',
  },
  {
    kind: 'create table',
    what: pattern`\bPERIOD FOR\b\s*(?!SYSTEM_TIME\b)(${NAME})`,
    why: (period) =>
      `MySQL has no periods: replace PERIOD FOR ${period} by a CHECK that its start is before its end, and WITHOUT OVERLAPS by a trigger`,
  },
  {
    kind: 'other',
    what: pattern`^\s*(?:CREATE (?:OR REPLACE )?(?:DEFINER\s*=\s*\S+ )?|DROP )PACKAGE\b`,
    why: () => 'MySQL has no packages: remove them from the dump, and write their routines as plain ones',
  },
  {
    kind: 'other',
    what: pattern`^\s*LOAD (?:DATA|XML) (?:(?:LOW_PRIORITY|CONCURRENT) )?LOCAL\b`,
    why: () => 'import reads no other files: remove this statement, and load the file with your own client',
  },
];

const ENCRYPTED = pattern`(${NAME})\s*=\s*('_*'|\w+)(?=[^()]*(?:$|\bPARTITION\b))`;
/**
 * Matches MariaDB's SQL modes that change the meaning of statements. Its ORACLE mode includes
 * SIMULTANEOUS_ASSIGNMENT.
 */
const CHANGING_MODE = /\b(SIMULTANEOUS_ASSIGNMENT|EMPTY_STRING_IS_NULL)\b/i;

/** Returns the reasons why the import refuses the statement, each with a remedy. */
export function refusalsOf({ kind, sql }: Statement): readonly string[] {
  const found = REFUSALS.filter((refusal) => refusal.kind === kind).flatMap(({ what, why }) => {
    const [all, group = ''] = sql.match(what);
    return all ? why(group) : [];
  });
  const mode = kind === 'set' && sql.is(/(?<![@\w])(@@)?sql_mode\s*=/i) && CHANGING_MODE.exec(sql.text)?.[0];
  if (mode)
    found.push(
      `MySQL lacks the sql_mode ${/\bORACLE\b/i.test(sql.text) ? 'ORACLE' : mode}, and what follows may act differently without it: rewrite that for MySQL, and remove the mode`,
    );
  const options = kind === 'create table' ? sql.matches(ENCRYPTED) : [];
  if (
    options.some(([, name = '', value = '']) =>
      /^ENCRYPTED=YES$/i.test(`${unquoted(name)}=${unquoted(value)}`),
    )
  )
    found.push(
      'this table is encrypted by MariaDB, and would not be here: use an encrypted volume, and remove ENCRYPTED from the dump',
    );
  return found;
}
