/** Guards: routing by the members. These killers need a real server (MYSQLD_DIR). */
import type { Guard } from './guard.ts';

export const routing: readonly Guard[] = [
  {
    name: 'stale-primary',
    against: 'a primary without a majority takes the label',
    file: 'src/mysql/scripts/route.sh',
    find: 'echo "$PROOF $VIEW"',
    replace: 'echo "$VIEW"',
    killers: ['test/mysqld/routing.test.ts'],
  },
  {
    name: 'late-claim',
    against: 'a late patch of an earlier primary takes the label back',
    file: 'src/mysql/scripts/route.sh',
    find: ',$fence,',
    replace: ',',
    killers: ['test/mysqld/routing.test.ts'],
  },
  {
    name: 'writable-keeps-sessions',
    against: 'a server that takes writes closes its sessions',
    file: 'src/mysql/scripts/sessions.sh',
    find: 'WHERE @@global.super_read_only AND',
    replace: 'WHERE',
    killers: ['test/mysqld/sessions.test.ts'],
  },
];
