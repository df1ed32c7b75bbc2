/**
 * Searches performance_schema for error 3231, which means that a transaction's write set exceeded the size
 * limit.
 */
import { quoteText } from '../../../mysql/sql/quote.ts';
import type { WriteSetPort } from '../../tasks/tables/report-write-set-limit-errors.ts';
import type { PodContext } from '../shared-dependencies.ts';
import { rejectedWritesPort } from './rejected-writes-in-error-log.ts';

const WRITE_SET_EXCEEDS_LIMIT = 3231;

const WRITES = ['insert', 'insert_select', 'replace', 'replace_select', 'load', 'create_table']
  .concat('update', 'update_multi', 'delete', 'delete_multi', 'execute_sql', 'call_procedure')
  .map((kind) => `statement/sql/${kind}`)
  .concat('statement/com/Execute');
const FAILED_WRITES = `SELECT SUM(SUM_ERRORS) FROM performance_schema.events_statements_summary_global_by_event_name
  WHERE EVENT_NAME IN (${WRITES.map(quoteText)})`;

/**
 * Returns a query for a value that identifies the latest error 3231 within the last `seconds`. Members with
 * little memory do not count this error (scripts/lib/memory.sh), so the query falls back to the statement
 * history of open sessions.
 */
const exceededWithin = (seconds: number): string =>
  `SELECT IFNULL(
    (SELECT IF(LAST_SEEN >= NOW() - INTERVAL ${seconds} SECOND, SUM_ERROR_RAISED, '')
      FROM performance_schema.events_errors_summary_global_by_error WHERE ERROR_NUMBER = ${WRITE_SET_EXCEEDS_LIMIT}),
    (SELECT MAX(TIMER_END)
      FROM performance_schema.events_statements_history WHERE MYSQL_ERRNO = ${WRITE_SET_EXCEEDS_LIMIT}
      AND TIMER_END + ${seconds}e12 >= (SELECT MAX(TIMER_START)
        FROM performance_schema.events_statements_current WHERE THREAD_ID = PS_CURRENT_THREAD_ID())))`;

export const writeSetPort = (pod: PodContext): WriteSetPort => ({
  sizeLimit: rejectedWritesPort(pod).sizeLimit,
  failedWrites: async () => Number(await pod.server.value(FAILED_WRITES)),
  lastError: async (seconds) => (await pod.server.value(exceededWithin(seconds))) || undefined,
});
