/** What a step would wait for. A statement that waits holds locks, behind which other tenants would queue. */
import { OWNERS } from '../accounts/owners.ts';
import { committing } from '../report/blocker.ts';
import type { MemberSession } from '../sql/member.ts';
import { quoteText } from '../sql/quote.ts';

/** A drop cannot go on until somebody else acts. */
export class InUse extends Error {}

/** The locks of a prepared XA transaction outlive its session. After a restart, the main thread has them. */
export async function refuseIfInUse({ server }: MemberSession, database: string): Promise<void> {
  const [holder] = await server.rows(`SELECT t.PROCESSLIST_ID AS id, t.PROCESSLIST_USER AS user
    FROM performance_schema.metadata_locks l LEFT JOIN performance_schema.threads t ON t.THREAD_ID = l.OWNER_THREAD_ID
    WHERE l.OBJECT_SCHEMA IN (${[database, database.toLowerCase()].map(quoteText)}) AND l.LOCK_STATUS = 'GRANTED'
      AND (t.THREAD_ID IS NULL OR t.NAME = 'thread/sql/main' OR t.PROCESSLIST_USER IS NOT NULL AND t.PROCESSLIST_TIME > 0) ORDER BY id LIMIT 1`);
  if (!holder) return;
  throw new InUse(
    holder.id
      ? `The drop waits for the session ${holder.id} of ${holder.user}, which has a lock in ${database}: end it.`
      : `The drop waits for a prepared XA transaction that has a lock in ${database}: the Mysql's owner finds it with XA RECOVER, and ends it with XA ROLLBACK.`,
  );
}

const STUCK_COMMIT_SECONDS = 2;

export async function hasStuckCommit({ server }: MemberSession): Promise<boolean> {
  const [row] = await server.rows(
    `SELECT ${committing(STUCK_COMMIT_SECONDS)} AS stuck FROM performance_schema.threads`,
  );
  return Number(row?.stuck) > 0;
}

/**
 * Logs a transaction that changes nothing and needs a new block of the volume. It may wait for room, but an account
 * statement would do so with the lock that every login needs.
 */
export async function awaitRoom({ server }: MemberSession): Promise<void> {
  const filler = `JSON_QUOTE(HEX(CONCAT(${Array(3).fill('RANDOM_BYTES(1024)')})))`;
  await server.query('BEGIN');
  await server.query(
    `INSERT INTO ${OWNERS} (kind, name, namespace, account) VALUES ('user', '', '', ${filler})`,
  );
  await server.query(`DELETE FROM ${OWNERS} WHERE kind = 'user' AND name = ''`);
  await server.query('COMMIT');
}
