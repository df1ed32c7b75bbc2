/**
 * Named locks that no tenant can block. GET_LOCK needs no privilege, so the real lock has a secret name,
 * derived from the operator's password hash in mysql.user. A second lock with the plain name keeps sessions
 * apart while that password changes. It is ignored unless an administrator holds it.
 *
 * Legacy (pods of ab5f151): Programs of that release take named locks only by their plain names, so the plain
 * name is locked as well as the secret one.
 */
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { IS_LOCAL_ACCOUNT } from './local-account.ts';

const SECRET = `(SELECT MIN(HEX(authentication_string)) FROM mysql.user WHERE Host = '%' AND User = '${OPERATOR_USER}')`;

/** Returns an SQL expression for a lock's secret name. `name` is its plain name as a quoted SQL string. */
export const secretLockName = (name: string): string => `SHA2(CONCAT_WS(' ', ${name}, ${SECRET}), 224)`;

/**
 * Returns an SQL expression that takes the lock under its secret and its plain name, and is 1 on success.
 * After a failure, the first of the two locks may still be held. `name` is a quoted SQL string.
 */
export function getLock(name: string, waitSeconds: number): string {
  const counts =
    `EXISTS (SELECT 1 FROM performance_schema.threads t WHERE t.PROCESSLIST_ID = IS_USED_LOCK(${name})` +
    ` AND (t.PROCESSLIST_USER IN ('${OPERATOR_USER}', 'root') OR ${IS_LOCAL_ACCOUNT}))`;
  return (
    `CASE WHEN NOT GET_LOCK(${secretLockName(name)}, ${waitSeconds}) THEN 0` +
    ` WHEN GET_LOCK(${name}, 0) THEN 1 WHEN ${counts} THEN GET_LOCK(${name}, ${waitSeconds}) ELSE 1 END`
  );
}

export const RELEASE_LOCKS = 'DO RELEASE_ALL_LOCKS()';
