/**
 * A named lock that no tenant can hold up. GET_LOCK needs no privilege, so the real lock has a name that only
 * those know who can read mysql.user. Earlier releases take the plain name. That is taken too, and also bridges a
 * change of the password, but it counts only in the hands of an administrator.
 */
import { OPERATOR_USER } from '../../api/accounts.ts';
import { IS_LOCAL_ACCOUNT } from './local-account.ts';

const SECRET = `(SELECT MIN(HEX(authentication_string)) FROM mysql.user WHERE Host = '%' AND User = '${OPERATOR_USER}')`;

/** An expression. `name` is a literal. */
export const secretLockName = (name: string): string => `SHA2(CONCAT_WS(' ', ${name}, ${SECRET}), 224)`;

/** SQL that is 1 if the session has the lock. `name` is a literal. A part may be held after a 0, too. */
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
