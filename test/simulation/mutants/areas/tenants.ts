/** Guards: MysqlDatabases. */
import type { Guard } from './guard.ts';

const PLAN = 'src/mysql/tenants/plan.ts';
const MODELLED = ['src/controller/sharing/sharing.test.ts'];
const REAL = ['test/mysqld/accounts/tenants.test.ts'];

export const tenants: readonly Guard[] = [
  {
    name: 'tenant-foreign',
    against: "a namespace gets or drops another one's database",
    file: PLAN,
    find: 'owner.namespace === namespace && owner.name === database',
    replace: 'owner.name === database',
    killers: MODELLED,
  },
  {
    name: 'tenant-existing',
    against: 'a namespace gets or drops a database that was made by SQL',
    file: PLAN,
    find: '!this.#databases.has(key) && !this.#reserved.has(key)',
    replace: '!this.#reserved.has(key)',
    killers: REAL,
  },
  {
    name: 'tenant-in-use',
    against: 'a database is dropped while another object asks for it',
    file: PLAN,
    find: '|| this.#used.has(key) ',
    replace: '',
    killers: MODELLED,
  },
  {
    name: 'tenant-dropped-twice',
    against: 'a forgotten object drops the next database of its name',
    file: 'src/controller/sharing/wanted.ts',
    find: 'if (decided)',
    replace: 'if (false)',
    killers: MODELLED,
  },
  {
    name: 'tenant-unlisted',
    against: 'all accounts are locked because the objects may not be listed',
    file: 'src/kubernetes/databases.ts',
    find: 'error.code === 404)) return undefined',
    replace: 'error.code === 404)) return []',
    killers: MODELLED,
  },
  {
    name: 'tenant-by-spec',
    against: "the Mysql's spec drops a database that a tenant uses",
    file: 'src/mysql/accounts/owners-guard.ts',
    find: '!(drops && isAbandoned)',
    replace: '!drops',
    killers: REAL,
  },
];
