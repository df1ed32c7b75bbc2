/**
 * Counts the statements that could leave evidence of unlogged writes, so that the evidence is read again only
 * when the count changes. The count is fetched as extra columns of the settings query.
 */
import { COUNTS_DIGESTS } from '../../../mysql/report/unlogged-writes.ts';
import type { Row } from '../../../mysql/sql/queryable.ts';

/**
 * The performance_schema statement types to count. A SET inside a routine or a prepared statement is counted
 * as the CALL or the EXECUTE.
 */
const KINDS = ['set_option', 'alter_table', 'truncate', 'create_db', 'execute_sql', 'call_procedure']
  .map((kind) => `statement/sql/${kind}`)
  .concat('statement/com/Execute');

export const STATEMENT_COLUMNS =
  `(SELECT SUM(COUNT_STAR) FROM performance_schema.events_statements_summary_global_by_event_name WHERE EVENT_NAME IN ('${KINDS.join("', '")}'))` +
  ` AS statements, ${COUNTS_DIGESTS} AS counts`;

export class StatementCount {
  value: string | undefined;

  /**
   * Updates the count from a result row, and returns the row's other columns. `own` is the number of the
   * agent's own SET statements, which is subtracted.
   */
  takeFrom({ statements, counts, ...others }: Row, own: number): Row {
    this.value = counts === '1' ? String(Number(statements) - own) : `off ${statements}`;
    return others;
  }
}
