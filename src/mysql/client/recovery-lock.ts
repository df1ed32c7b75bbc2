/**
 * The lock that lets only one reconciler at a time join or rebuild a member. A report shows a clone only once
 * it has begun, so a second reconciler may send its own command just before. That command would turn
 * super_read_only on, and the first clone would fail after it had begun to drop the member's data.
 */
import type { MemberSession } from '../sql/member-session.ts';
import { getLock } from '../sql/named-lock.ts';

const LOCK = "'mysql_operator.recovery'";

/**
 * The wait_timeout of the session that holds the lock. It releases the lock if the reconciler's node dies,
 * and does not apply while a statement runs, so a clone may take any time.
 */
const IDLE_SECONDS = 30;

/**
 * Takes the lock until the session ends, and returns false if another session has it. It does not wait,
 * because the other command will have outdated the report on which this one was decided.
 */
export async function takeRecoveryLock({ server, dialect }: MemberSession): Promise<boolean> {
  if (!dialect.clone) return true;
  await server.query(`SET wait_timeout = ${IDLE_SECONDS}`);
  return (await server.value(`SELECT ${getLock(LOCK, 0)} AS locked`)) === '1';
}
