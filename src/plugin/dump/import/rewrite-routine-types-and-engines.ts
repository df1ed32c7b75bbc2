/** Replaces MariaDB's data types and unavailable storage engines inside routines, triggers and events. */

import { IDENTIFIER, type MaskedSql, pattern } from '../parse/search-outside-quotes.ts';
import { PROGRAM } from './find-written-databases.ts';
import { mysqlType, type ReportChange } from './rewrite-table-definitions.ts';

const TYPE = String.raw`(uuid|inet4|inet6)\b(?!\s*\()`;
const PARAMETER = pattern`^(\s*(?:(?:IN|OUT|INOUT) )?${IDENTIFIER} )${TYPE}`;
const DECLARED = pattern`(\bRETURNS |\bDECLARE ${IDENTIFIER}(?:\s*,\s*${IDENTIFIER})* )${TYPE}`;
const TABLE = pattern`\b(?:CREATE (?:TEMPORARY )?|ALTER )TABLE\b(?:(?!\b(?:SELECT|WHERE)\b)[^;])*`;
/** Matches an ENGINE option for a storage engine that the members lack or have disabled. */
const ENGINE = pattern`\b(ENGINE\b\s*=?\s*)(MyISAM|Aria|ARCHIVE|TokuDB|RocksDB)\b`;

/**
 * Returns the kind of view or stored program that the statement defines, such as `TRIGGER`, or undefined if
 * none.
 */
export const programKind = (sql: MaskedSql): string | undefined =>
  /\w+$/.exec(sql.match(PROGRAM)[0] ?? '')?.[0].toUpperCase();

export function rewriteRoutineTypesAndEngines(sql: MaskedSql, report: ReportChange): MaskedSql {
  const kind = programKind(sql);
  if (!kind || kind === 'VIEW') return sql;
  const retyped = ([, before, type = '']: readonly string[]): string => `${before}${mysqlType(type, report)}`;
  const parameters = sql.mask.indexOf('(', sql.match(PROGRAM)[0]?.length) + 1;
  const isRoutine = parameters > 0 && (kind === 'PROCEDURE' || kind === 'FUNCTION');
  // Only report an ENGINE option inside a string literal, because the string may be data and not SQL.
  for (const [text = ''] of sql.matches(pattern`'_+'|"_+"`))
    for (const [, , engine] of text.matchAll(ENGINE))
      report(
        `left ENGINE=${engine} in a string of this ${kind.toLowerCase()}: if it runs that as SQL, change it to InnoDB`,
      );
  return (isRoutine ? sql.mapList(parameters, (parameter) => parameter.replace(PARAMETER, retyped)) : sql)
    .replace(DECLARED, retyped)
    .replace(
      TABLE,
      ([table = '']) =>
        sql.with(table).replace(ENGINE, ([, keyword, engine]) => {
          report(`changed ENGINE=${engine} to InnoDB in a ${kind.toLowerCase()}`);
          return `${keyword}InnoDB`;
        }).text,
    );
}
