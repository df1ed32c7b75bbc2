/** Detects a member that has entered its group again by itself, after it was expelled. */
import type { MemberSession } from '../sql/member-session.ts';

/** The error log codes of "Started auto-rejoin procedure" and "Plugin 'group_replication' is starting". */
const [AUTO_REJOIN, START] = ['MY-013373', 'MY-013587'];

/** True if the member's last attempt to join was an auto-rejoin. The query needs MySQL 8.0.22. */
export const hasRejoinedByItself = async ({ server }: MemberSession): Promise<boolean> =>
  (await server.value(
    `SELECT ERROR_CODE FROM performance_schema.error_log WHERE ERROR_CODE IN ('${AUTO_REJOIN}', '${START}')` +
      ' ORDER BY LOGGED DESC LIMIT 1',
  )) === AUTO_REJOIN;
