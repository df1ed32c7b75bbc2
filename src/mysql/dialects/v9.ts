/** Defines the SQL dialects of MySQL 9.x. */

import type { Dialect } from './dialect.ts';
import { v84 } from './v84.ts';

/**
 * The dialect of MySQL 9.x. That series removes mysql_native_password and some old variables, but the
 * operator's statements are the same as for 8.4.
 */
export const v9: Dialect = { ...v84, versions: '9.x', countsRefusedLogins: true };

/**
 * The dialect from MySQL 9.7.4 on, the oldest version known to fix bug 35206392: a deadlock between parallel
 * replication workers and a joining member.
 */
export const v974: Dialect = { ...v9, followsInParallel: true };
