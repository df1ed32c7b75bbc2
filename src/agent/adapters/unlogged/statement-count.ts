/** Tells when the signs of unlogged writes are worth reading again. The query for the settings brings it along. */
import { COUNTS_DIGESTS } from '../../../mysql/report/unlogged.ts';
import type { Row } from '../../../mysql/sql/queryable.ts';

/** A SET inside a routine or a prepared statement counts as the CALL or the EXECUTE. */
const KINDS = ['set_option', 'alter_table', 'truncate', 'create_db', 'execute_sql', 'call_procedure']
  .map((kind) => `statement/sql/${kind}`)
  .concat('statement/com/Execute');

export const STATEMENT_COLUMNS =
  `(SELECT SUM(COUNT_STAR) FROM performance_schema.events_statements_summary_global_by_event_name WHERE EVENT_NAME IN ('${KINDS.join("', '")}'))` +
  ` AS statements, ${COUNTS_DIGESTS} AS counts`;

export class StatementCount {
  value: string | undefined;

  /** Returns the other columns. `own`: the SET statements that the agent has sent itself. */
  takeFrom({ statements, counts, ...others }: Row, own: number): Row {
    this.value = counts === '1' ? String(Number(statements) - own) : `off ${statements}`;
    return others;
  }
}
