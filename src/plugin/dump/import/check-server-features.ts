/**
 * Checks that the server has the plugins, tablespaces and keyring that a dump needs. The trial run on
 * temporary tables cannot detect that one is missing.
 */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import type { Statement } from '../parse/classify-statements.ts';
import { NAME, pattern } from '../parse/search-outside-quotes.ts';

export interface ServerFeatures {
  /** The names of the server's active plugins, in lower case. */
  readonly plugins: readonly string[];
  readonly tablespaces: readonly string[];
  readonly hasKeyring: boolean;
}

const PLUGIN = pattern`\b(?:IDENTIFIED WITH|WITH PARSER)\b\s*(${NAME})`;
const TABLESPACE = pattern`\)[^()]*?\bTABLESPACE\b\s*=?\s*(${NAME})(?=[^()]*(?:$|\bPARTITION\b))`;
const ENCRYPTION = pattern`\bENCRYPTION\b\s*=?\s*('_')(?=[^()]*(?:$|\bPARTITION\b))`;

/**
 * Returns a message with a remedy for each feature that the statement needs and the server lacks. Only the
 * output of dump tools is checked, because a handwritten script may install what it needs.
 */
export function missingFeatures(
  { kind, sql, isInDump }: Statement,
  setup: ServerFeatures,
): readonly string[] {
  if (!isInDump || kind === 'rows') return [];
  const found = sql
    .matches(PLUGIN)
    .map(([, name = '']) => unquoted(name).toLowerCase())
    .filter((name) => !setup.plugins.includes(name))
    .map(
      (name) =>
        `the plugin ${name} is not loaded here: remove it from the dump, and declare accounts in spec.users`,
    );
  if (kind !== 'create table' && kind !== 'database') return found;
  const tablespace = unquoted(sql.match(TABLESPACE)[1] ?? '');
  if (tablespace && !tablespace.startsWith('innodb_') && !setup.tablespaces.includes(tablespace))
    found.push(`there is no tablespace ${tablespace}: create it, or remove TABLESPACE from the dump`);
  if (!setup.hasKeyring && /y/i.test(sql.match(ENCRYPTION)[1] ?? ''))
    found.push(
      "this server has no keyring: use an encrypted volume, and remove ENCRYPTION='Y' from the dump",
    );
  return found;
}
