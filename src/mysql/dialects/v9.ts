import type { Dialect } from './dialect.ts';
import { v84 } from './v84.ts';

/** mysql_native_password and some old variables are gone. The statements used here are those of 8.4. */
export const v9: Dialect = { ...v84, versions: '9.x', countsRefusedLogins: true };

/** The oldest server known to have the fix of MySQL bug 35206392. */
export const v974: Dialect = { ...v9, followsInParallel: true };
