/** Turns off the scheduled events in the data of a new follower, where no agent runs yet (docs/adr/0028). */
import { Permanent } from '../errors.ts';
import { compareVersions } from '../mysql/dialect.ts';
import { EVENT_FINGERPRINT, EVENT_SESSION, spelledAlteration } from '../mysql/events.ts';
import { QUERY_TIMEOUT, type Queryable } from '../mysql/sql/queryable.ts';
import { quoteText } from '../mysql/sql/quote.ts';

/**
 * As replication stores them: one that ran on a follower would write what the source writes too. The promotion enables those that run on the
 * source by then. `db` sends each character of a statement as one byte.
 */
export async function disableEvents(db: Queryable, version: string): Promise<void> {
  const query = (sql: string) => db.query(sql, QUERY_TIMEOUT);
  const action = compareVersions(version, '8.2.0') >= 0 ? 'DISABLE ON REPLICA' : 'DISABLE ON SLAVE';
  await query(EVENT_SESSION);
  const events = await query(
    `SELECT ${EVENT_FINGERPRINT}, CHARACTER_SET_CLIENT, COLLATION_CONNECTION, EVENT_SCHEMA, EVENT_NAME` +
      " FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'",
  );
  for (const [fingerprint, charset, collation, schema, name] of events.map((row) => row.map(String))) {
    const from = `FROM information_schema.EVENTS WHERE ${EVENT_FINGERPRINT} = '${fingerprint}'`;
    const [[hex] = []] = await query(spelledAlteration(from, `${charset}`));
    if (!hex)
      throw new Permanent(
        `the event ${schema}.${name} cannot be disabled for the time of following, as ${charset} cannot spell its name or definer: create it again on the source, in utf8mb4`,
      );
    // ALTER EVENT stores the character set of its session, and the body is read in that character set from then on
    await query(
      `SET character_set_client = ${quoteText(`${charset}`)}, collation_connection = ${quoteText(`${collation}`)}`,
    );
    await query(`${Buffer.from(hex, 'hex').toString('latin1')} ${action}`);
    await query('SET NAMES utf8mb4');
  }
}
