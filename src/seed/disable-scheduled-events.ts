/** Disables the scheduled events in a new follower's data, before any agent runs there (docs/adr/0028). */
import { Permanent } from '../errors.ts';
import { compareVersions } from '../mysql/dialect-for-version.ts';
import {
  alterEventPrefixQuery,
  EVENT_FINGERPRINT,
  EVENT_SESSION,
} from '../mysql/enabled-events-table-sql.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../mysql/sql/queryable.ts';
import { quoteText } from '../mysql/sql/quote.ts';

/**
 * Sets every enabled event to DISABLE ON REPLICA, as replication would. An event that ran on the follower
 * would duplicate the source's writes. The promotion enables the events that are enabled on the source by
 * then. `db` must send each character of a statement as one byte.
 */
export async function disableEvents(db: Queryable, version: string): Promise<void> {
  const query = (sql: string) => db.query(sql, QUERY_TIMEOUT_MS);
  const action = compareVersions(version, '8.2.0') >= 0 ? 'DISABLE ON REPLICA' : 'DISABLE ON SLAVE';
  await query(EVENT_SESSION);
  const events = await query(
    `SELECT ${EVENT_FINGERPRINT}, CHARACTER_SET_CLIENT, COLLATION_CONNECTION, EVENT_SCHEMA, EVENT_NAME` +
      " FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'",
  );
  for (const [fingerprint, charset, collation, schema, name] of events.map((row) => row.map(String))) {
    const from = `FROM information_schema.EVENTS WHERE ${EVENT_FINGERPRINT} = '${fingerprint}'`;
    const [[hex] = []] = await query(alterEventPrefixQuery(from, `${charset}`));
    if (!hex)
      throw new Permanent(
        `the event ${schema}.${name} cannot be disabled on the follower, as ${charset} cannot spell its name or definer: create it again on the source, in utf8mb4`,
      );
    // Use the event's own character set. ALTER EVENT stores that of the session, and the body is parsed in it
    // from then on.
    await query(
      `SET character_set_client = ${quoteText(`${charset}`)}, collation_connection = ${quoteText(`${collation}`)}`,
    );
    await query(`${Buffer.from(hex, 'hex').toString('latin1')} ${action}`);
    await query('SET NAMES utf8mb4');
  }
}
