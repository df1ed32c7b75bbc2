/**
 * Generates the SQL script that rebuilds the full-text indexes of restored data. The script first builds a
 * duplicate of each index as a trial, and leaves the table unchanged if that fails. Any later error aborts
 * the script and this attempt of the restore, because an index may already have been dropped.
 */
import type { ListedTable } from '../../mysql/full-text/list-tables-during-restore.ts';
import {
  REBUILD_SESSION,
  rebuildIndexesSql,
  setStopwordsSql,
  trialIndexBuildSql,
} from '../../mysql/full-text/rebuild-index-statements.ts';
import { SKIPPED_FILE, tableKey } from '../../mysql/full-text/restore-skipped-rebuilds-file.ts';
import { shownTable } from '../../mysql/sql/catalog.ts';
import { quoteBytes } from '../../mysql/sql/quote.ts';

const EXECUTE = 'PREPARE one FROM @query; EXECUTE one';
/**
 * A procedure that runs `@query` and leaves its error in `@error`. Only a stored program can catch an error.
 */
const TRY = 'mysql.mysql_operator_try';
const CREATE_TRY = `DELIMITER //
CREATE PROCEDURE ${TRY}() SQL SECURITY INVOKER BEGIN
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN
    GET DIAGNOSTICS @last = NUMBER;
    GET DIAGNOSTICS CONDITION @last @errno = MYSQL_ERRNO, @message = MESSAGE_TEXT;
    SET @error = CONCAT('error ', IFNULL(@errno, 0), ': ', IFNULL(@message, ''));
  END;
  ${EXECUTE};
END//
DELIMITER `;

const unlessSkipped = (statement: string): string =>
  `SET @query = IF(@error IS NULL, _utf8mb4 ${quoteBytes(statement)}, _utf8mb4 'DO 0')`;
const orSkip = (statement: string): string => `${unlessSkipped(statement)}; CALL ${TRY}()`;
const orAbort = (statement: string): string => `${unlessSkipped(statement)}; ${EXECUTE}`;

function rebuilding({ definition, stopwords, ...table }: ListedTable): string[] {
  if (definition === '') return ["SET @error = 'the table cannot be read'"];
  return [
    ...(stopwords ? ['SET GLOBAL innodb_ft_server_stopword_table = NULL', setStopwordsSql(stopwords)] : []),
    ...trialIndexBuildSql(table, definition).flatMap(({ add, drop }) => [orSkip(add), orAbort(drop)]),
    ...rebuildIndexesSql(table, definition).map(orAbort),
  ];
}

/**
 * Returns the SQL script that rebuilds the full-text indexes of these tables. A table whose own stopword list
 * cannot be read, as with a very long name, gets the server's list. Such tables come first, because
 * rebuilding the others clears the server's setting.
 */
export function fullTextRebuildSql(tables: readonly ListedTable[]): string {
  const ordered = tables.toSorted((a, b) => Number(Boolean(a.stopwords)) - Number(Boolean(b.stopwords)));
  const statements = ordered.flatMap((table, index) => [
    `SELECT ${quoteBytes(`rebuilding the full-text indexes of ${shownTable(table)} (${index + 1} of ${tables.length})`)}`,
    'SET @error = NULL',
    ...rebuilding(table),
    "SELECT CONCAT('this table keeps its old indexes: ', @error) FROM DUAL WHERE @error IS NOT NULL",
    `SET @skipped = CONCAT_WS(' ', @skipped, CONCAT('${tableKey(table)}:', HEX(@error)))`,
  ]);
  return [
    'SET GLOBAL super_read_only = OFF',
    REBUILD_SESSION,
    CREATE_TRY,
    ...statements,
    `DROP PROCEDURE ${TRY}`,
    `SELECT @skipped INTO DUMPFILE './${SKIPPED_FILE}'`,
    '',
  ].join(';\n');
}
