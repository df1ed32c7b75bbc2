/** Guards: MysqlDatabases. */
import type { Guard } from './guard.ts';

const PLAN = 'src/mysql/tenants/plan.ts';
const MODELLED = ['src/controller/sharing/sharing.test.ts'];
const REAL = ['test/mysqld/accounts/tenants.test.ts'];
const GUARDS = ['test/mysqld/accounts/tenants-guards.test.ts'];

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
    find: '!this.#databases.has(key) && !this.#names.isReserved',
    replace: '!this.#names.isReserved',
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
    against: 'a refused drop is carried out once the other object is gone',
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
  {
    name: 'tenant-old-manifest',
    against: 'an object that is created anew drops a later database',
    file: 'src/mysql/tenants/names.ts',
    find: 'claim?.mysql === this.#mysql && (claim.objects[id] ?? generation) < generation',
    replace: 'true',
    killers: MODELLED,
  },
  {
    name: 'tenant-drop-on-copy',
    against: 'an object drops its database on a restore too',
    file: 'src/mysql/tenants/names.ts',
    find: 'claim?.mysql === this.#mysql &&',
    replace: 'claim !== undefined &&',
    killers: GUARDS,
  },
  {
    name: 'tenant-claim-lapses',
    against: 'an object brings its drop back from another Mysql',
    file: 'src/mysql/tenants/plan.ts',
    find: ', ...lapsed]',
    replace: ']',
    killers: MODELLED,
  },
  {
    name: 'tenant-definer',
    against: 'a definer is dropped',
    file: 'src/mysql/tenants/plan-accounts.ts',
    find: 'if (defined.length === 0)',
    replace: 'if (true)',
    killers: GUARDS,
  },
  {
    name: 'tenant-admitted',
    against: "the Mysql's spec drops what an object asks for that has no account yet",
    file: 'src/mysql/accounts/owners-guard.ts',
    find: '!inUse.includes(ownerKey(kind, name))',
    replace: 'true',
    killers: REAL,
  },
  {
    name: 'spec-drops-once',
    against: 'an entry drops a later database of its name',
    file: 'src/mysql/accounts/users.ts',
    find: 'id && id !== before?.drops?.[field]',
    replace: 'id',
    killers: GUARDS,
  },
  {
    name: 'spec-drops-at-upgrade',
    against: 'an entry that an earlier release has carried out drops again',
    file: 'src/mysql/accounts/users.ts',
    find: 'isNew && !isAnsweredWithoutIds',
    replace: 'isNew',
    killers: GUARDS,
  },
  {
    name: 'spec-old-manifest',
    against: 'a Mysql that is created anew, restored or promoted drops a database',
    file: 'src/api/drops.ts',
    find: 'const isEdit = hasOwnData &&',
    replace: 'const isEdit =',
    killers: ['src/controller/users.test.ts'],
  },
];
