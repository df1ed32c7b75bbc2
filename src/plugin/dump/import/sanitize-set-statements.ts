/** Removes unsafe assignments and unknown SQL modes from the SET statements of a dump. */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import { type MaskedSql, NAME, pattern } from '../parse/search-outside-quotes.ts';
import type { ReportChange } from './rewrite-table-definitions.ts';

const VARIABLE = pattern`^\s*(?:@@)?(?:(GLOBAL|PERSIST|PERSIST_ONLY|SESSION|LOCAL)(?:\.| ))?(${NAME}(?:\.\w+)?)\s*:?=`;
/**
 * Matches the SQL modes of MySQL 5.7 and MariaDB that MySQL 8 lacks, which the import removes.
 * TIME_ROUND_FRACTIONAL is MySQL's default behaviour. A combination mode such as MSSQL is redundant, because
 * a dump also lists the modes that it consists of.
 */
const UNKNOWN_MODE =
  /^(NO_AUTO_CREATE_USER|NO_(FIELD|KEY|TABLE)_OPTIONS|DB2|MAXDB|MSSQL|MYSQL323|MYSQL40|ORACLE|POSTGRESQL|IGNORE_BAD_TABLE_OPTIONS|TIME_ROUND_FRACTIONAL)$/i;

function removal(name: string, isGlobal: boolean, assignment: MaskedSql): string | undefined {
  if (name === 'sql_log_bin') return 'removed SET SQL_LOG_BIN, so that all members get the data';
  if (name === 'gtid_purged') return 'removed SET GTID_PURGED';
  if (isGlobal) return `removed SET GLOBAL ${name}: server settings belong in spec.config`;
  if (/^(default_)?storage_engine$/.test(name) && !/\bdefault_.*InnoDB/i.test(assignment.text))
    return `removed SET ${name}`;
  return undefined;
}

export function sanitizeSetStatement(set: MaskedSql, report: ReportChange): MaskedSql {
  // A scope keyword such as GLOBAL also applies to the later assignments of the statement.
  let keyword = '';
  return set.mapList(set.mask.search(/SET/i) + 3, (assignment) => {
    const [, scope = '', quoted] = assignment.match(VARIABLE);
    if (!quoted) return assignment;
    const name = unquoted(quoted).toLowerCase();
    const hasOwnScope = assignment.is(/^\s*@@/);
    if (!hasOwnScope) keyword = scope || keyword;
    const why = removal(name, /GLOBAL|PERSIST/i.test(hasOwnScope ? scope : keyword), assignment);
    if (why) {
      report(why);
      return assignment.with(' @import_removed = NULL');
    }
    if (name !== 'sql_mode') return assignment;
    return assignment.replace(pattern`'_+'|"_+"`, ([literal = '']) => {
      const modes = unquoted(literal).split(',');
      const unknown = modes.filter((mode) => UNKNOWN_MODE.test(mode.trim()));
      for (const mode of unknown) report(`removed ${mode} from sql_mode`);
      return unknown.length > 0 ? `'${modes.filter((mode) => !unknown.includes(mode))}'` : literal;
    });
  });
}
