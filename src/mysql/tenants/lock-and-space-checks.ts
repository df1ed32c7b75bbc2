/**
 * Keeps the steps for tenants from blocking on a lock or a full volume. A blocked statement holds locks,
 * behind which other tenants would queue.
 */

import { DatabaseLocked, dropDatabase } from '../accounts/database-ddl.ts';
import { OWNERS } from '../accounts/tenant-owners-table.ts';
import { describeHolder, holderIn } from '../activity/describe-lock-holders.ts';
import { readLongHeldLocks } from '../locks/find-locks-blocking-account-changes.ts';
import { countCommittingSql } from '../report/find-write-blocker.ts';
import type { MemberSession } from '../sql/member-session.ts';

/**
 * Thrown when a drop must wait for another session to release a lock. The message goes into the tenant's
 * status.
 */
export class InUse extends Error {}

export async function dropUnlessInUse(session: MemberSession, database: string): Promise<void> {
  try {
    await dropDatabase(session, database);
  } catch (error) {
    if (!(error instanceof DatabaseLocked)) throw error;
    const holder = holderIn(database, await readLongHeldLocks(session.server));
    if (!holder) throw new InUse(`The drop was blocked by a lock in ${database}, and is tried again.`);
    throw new InUse(
      holder === 'xa'
        ? `The drop waits for a prepared XA transaction that has a lock in ${database}: the Mysql's owner finds it with XA RECOVER, and ends it with XA ROLLBACK.`
        : `The drop waits for the ${describeHolder(holder)}, which has a lock in ${database}: end it.`,
    );
  }
}

const STUCK_COMMIT_SECONDS = 2;

export async function hasStuckCommit({ server }: MemberSession): Promise<boolean> {
  const [row] = await server.rows(
    `SELECT ${countCommittingSql(STUCK_COMMIT_SECONDS)} AS stuck FROM performance_schema.threads`,
  );
  return Number(row?.stuck) > 0;
}

/**
 * Waits until the volume has free space, by committing a transaction that changes nothing but needs a new
 * disk block in the binary log. An account statement would wait too, but while it holds the lock that every
 * login needs.
 */
export async function awaitDiskSpace({ server }: MemberSession): Promise<void> {
  const filler = `JSON_QUOTE(HEX(CONCAT(${Array(3).fill('RANDOM_BYTES(1024)')})))`;
  await server.query('BEGIN');
  await server.query(
    `INSERT INTO ${OWNERS} (kind, name, namespace, account) VALUES ('user', '', '', ${filler})`,
  );
  await server.query(`DELETE FROM ${OWNERS} WHERE kind = 'user' AND name = ''`);
  await server.query('COMMIT');
}
