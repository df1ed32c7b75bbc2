/**
 * The lock that lets only one reconciler at a time join or rebuild a member. A clone shows in
 * performance_schema only once it has begun, so a second reconciler may decide on its own clone just before.
 * MySQL refuses that one, and the second reconciler turns super_read_only back on. Without the lock, the
 * first clone would then fail after it had begun to drop the member's data.
 */
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { getLock, secretLockName } from '../sql/named-lock.ts';

export const RECOVERY_LOCK = "'mysql_operator.recovery'";

/**
 * An SQL condition that is true if another session of the operator holds the lock. Other holders are ignored,
 * because any user who may read mysql.user can take the lock, and must not keep a member out of its group.
 */
const IS_HELD_BY_OPERATOR =
  `EXISTS (SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_USER = '${OPERATOR_USER}'` +
  ' AND PROCESSLIST_ID <> CONNECTION_ID()' +
  ` AND PROCESSLIST_ID IN (IS_USED_LOCK(${secretLockName(RECOVERY_LOCK)}), IS_USED_LOCK(${RECOVERY_LOCK})))`;

/**
 * The wait_timeout of the session that holds the lock. It releases the lock if the reconciler's node dies,
 * and does not apply while a statement runs, so a clone may take any time.
 */
const IDLE_SECONDS = 30;

/**
 * Takes the lock until the session ends, and returns false if another reconciler has it. It does not wait,
 * because the other command will have outdated the report on which this one was decided.
 */
export async function takeRecoveryLock({ server, dialect }: MemberSession): Promise<boolean> {
  if (!dialect.clone) return true;
  await server.query(`SET wait_timeout = ${IDLE_SECONDS}`);
  if ((await server.value(`SELECT ${getLock(RECOVERY_LOCK, 0)} AS locked`)) === '1') return true;
  return (await server.value(`SELECT ${IS_HELD_BY_OPERATOR} AS held`)) === '0';
}
