/**
 * Enables and disables scheduled events on the primary, and maintains the table that records the enabled
 * ones.
 */
import type { Dialect } from '../../../mysql/dialects/dialect.ts';
import {
  alterEventPrefixQuery,
  CREATE_EVENT_RECORD,
  EVENT_FINGERPRINT,
  EVENT_NAME,
  EVENT_RECORD,
  EVENT_SESSION,
  eventFingerprintAt,
  FIND_EVENT_RECORD,
} from '../../../mysql/enabled-events-table-sql.ts';
import { AS_BYTES } from '../../../mysql/sql/driver.ts';
import type { Row, Sql } from '../../../mysql/sql/queryable.ts';
import { quoteText } from '../../../mysql/sql/quote.ts';
import { inSession } from '../../../mysql/sql/session.ts';
import type {
  Fingerprint,
  PrimaryEvents,
  ScheduledEvent,
} from '../../tasks/events/scheduled-events-interface.ts';
import type { Login } from '../peer-login.ts';
import { onlyIf } from '../run-statement-if.ts';

/** The timeout of each statement. */
const TIMEOUT_MS = 30_000;

const EVENTS = 'information_schema.EVENTS';

/**
 * An SQL condition for a scheduled event that is enabled and was last altered before the current second. An
 * event's version (its fingerprint) is derived from LAST_ALTERED, which has whole seconds. So an ALTER within
 * the same second could disable the event unnoticed.
 */
export const IS_ENABLED = "STATUS = 'ENABLED' AND UNIX_TIMESTAMP(LAST_ALTERED) < UNIX_TIMESTAMP()";

/**
 * An SQL expression for an event's status. ELSE covers the replica-side disabled status, whose name depends
 * on the MySQL version.
 */
const STATUS =
  "CASE STATUS WHEN 'ENABLED' THEN 'enabled' WHEN 'DISABLED' THEN 'disabled' ELSE 'replicated' END";

export const fingerprintsIn = (rows: readonly Row[]): Fingerprint[] =>
  rows.flatMap(({ fingerprint }) => fingerprint ?? []);

const fromEvent = (fingerprint: Fingerprint): string =>
  `FROM ${EVENTS} WHERE ${EVENT_FINGERPRINT} = ${quoteText(fingerprint)}`;

export function primaryEvents(login: Login, dialect: Dialect, signal: AbortSignal): PrimaryEvents {
  const session = <Value>(work: (sql: Sql) => Promise<Value>): Promise<Value> =>
    inSession({ ...login, ...AS_BYTES, timeout: TIMEOUT_MS, signal }, async (sql) => {
      await sql.results(`SET NAMES utf8mb4; ${EVENT_SESSION}`);
      return work(sql);
    });
  return {
    hasRecord: () => session(async (sql) => (await sql.rows(FIND_EVENT_RECORD)).length > 0),
    createRecord: () => session(async (sql) => void (await sql.results(CREATE_EVENT_RECORD))),
    updateRecord: () => session((sql) => updateRecord(sql, dialect)),
    find: (fingerprint) => session((sql) => find(sql, fingerprint)),
    alter: (event, action) => session((sql) => alter(sql, event, action)),
  };
}

/**
 * Updates the table of enabled events, and returns the events that are recorded but not enabled. The INSERT
 * and the DELETE consume a GTID only if they change a row.
 */
async function updateRecord(sql: Sql, { resumesScheduler }: Dialect): Promise<Fingerprint[]> {
  const statements = [
    `INSERT IGNORE INTO ${EVENT_RECORD} SELECT ${EVENT_FINGERPRINT} FROM ${EVENTS} WHERE ${IS_ENABLED}`,
    `DELETE FROM ${EVENT_RECORD} WHERE fingerprint NOT IN (SELECT ${EVENT_FINGERPRINT} FROM ${EVENTS})`,
    ...(resumesScheduler ? [] : [onlyIf("@@event_scheduler = 'ON'", 'SET GLOBAL event_scheduler = ON')]),
    `SELECT ${EVENT_FINGERPRINT} AS fingerprint FROM ${EVENTS} WHERE STATUS <> 'ENABLED' AND ${EVENT_FINGERPRINT} IN (SELECT fingerprint FROM ${EVENT_RECORD})`,
  ];
  return fingerprintsIn(await sql.rows(statements.join('; ')));
}

async function find(sql: Sql, fingerprint: Fingerprint): Promise<ScheduledEvent | undefined> {
  const [row] = await sql.rows(
    `SELECT JSON_QUOTE(CONCAT(EVENT_SCHEMA, '.', ${EVENT_NAME})) AS name, ${STATUS} AS status, CHARACTER_SET_CLIENT AS charset,` +
      ` COLLATION_CONNECTION AS collation, IFNULL(EXECUTE_AT, ENDS) <= CONVERT_TZ(NOW(), '+00:00', TIME_ZONE) AS isOver ${fromEvent(fingerprint)}`,
  );
  return (
    row && {
      fingerprint,
      name: row.name ?? '',
      status: row.status as ScheduledEvent['status'],
      isOver: row.isOver === '1',
      charset: row.charset ?? '',
      collation: row.collation ?? '',
    }
  );
}

/**
 * Enables or disables an event, in the character set in which it was defined. ALTER EVENT stores the
 * session's character set, and the server reads the event's body in that character set from then on.
 */
async function alter(
  sql: Sql,
  { fingerprint, status, charset, collation }: ScheduledEvent,
  action: 'ENABLE' | 'DISABLE',
): Promise<'altered' | 'unspellable'> {
  const event = fromEvent(fingerprint);
  const hex = await sql.value(alterEventPrefixQuery(event, charset));
  if (hex === undefined) return 'unspellable';
  // The ALTER changes LAST_ALTERED, and with it the fingerprint by which the table of enabled events lists
  // this event. Insert the new fingerprint first, in case a failover follows at once. Also backdate the ALTER
  // by a second, so that any later change gets another fingerprint. Do neither for an event that is already
  // enabled here, because it might run twice.
  const runsHere = status === 'enabled';
  const recordAhead = `INSERT IGNORE INTO ${EVENT_RECORD} SELECT ${eventFingerprintAt('UNIX_TIMESTAMP()')} ${event}`;
  await sql.results(
    `SET character_set_client = ${quoteText(charset)}, collation_connection = ${quoteText(collation)}`,
  );
  const statements = [
    `SET timestamp = UNIX_TIMESTAMP() - ${runsHere ? 0 : 1}`,
    // The lock blocks DDL from other sessions. If the event has already changed, the UNION returns two rows
    // and the SET fails.
    'LOCK INSTANCE FOR BACKUP',
    `SET @unchanged = (SELECT 1 UNION SELECT COUNT(*) ${event} AND ${STATUS} = '${status}')`,
    ...(action === 'ENABLE' && !runsHere ? [recordAhead] : []),
    `${Buffer.from(hex, 'hex').toString('latin1')} ${action}`,
  ];
  await sql.results(statements.join('; '));
  return 'altered';
}
