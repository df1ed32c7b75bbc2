/**
 * Translates spec.databases and spec.users into the databases, accounts and grants to set up on the primary.
 */
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import { dropRequestsOf } from '../../api/drop-requests.ts';
import { ensureAbsentRequestIds } from '../../api/ensure-absent-requests.ts';
import type { Mysql } from '../../api/mysql.ts';
import { connectionSecretName } from '../../api/object-names-labels-and-ports.ts';
import { passwordKey, SECRET_KEY, valueIn } from '../../api/secret-keys-and-values.ts';
import { databasesOf, fieldOf, presentUsers, type User } from '../../api/spec-users.ts';
import type { Grant, RefusedEntries, WantedUser, WantedUsers } from '../../mysql/members-interface.ts';
import { keyedDigest } from './detect-object-drift.ts';

export interface RequestedUsers {
  readonly wanted: WantedUsers;
  /** The entries that the reconciler rejects without sending them to MySQL, each with its reason. */
  readonly refused: RefusedEntries;
}

/**
 * Returns the wanted databases and users, or undefined until the reconcile has generated any missing
 * password. `isTaken` returns whether a Secret of the given name has another owner.
 */
export function requestedUsers(
  mysql: Mysql,
  secret: Secret | undefined,
  isTaken: (secret: string) => boolean,
): RequestedUsers | undefined {
  const key = valueIn(secret, SECRET_KEY.operator);
  if (!key) return undefined;
  const digestOf = (value: unknown) => keyedDigest(key, value);
  const { users = [], databases = [], sharing } = mysql.spec;
  const present = presentUsers(mysql);
  const named = new Set(present.flatMap(databasesOf));
  const refused: Record<string, string> = {};

  const wantedDatabases = databases
    .filter(({ name }) => !sharing?.handOver?.some(({ database }) => database === name))
    .map(({ ensure, ...rest }) => ({ ...rest, absent: ensure === 'absent' }))
    .filter((database) => {
      if (!database.absent || !named.has(database.name)) return true;
      refused[fieldOf('databases', database)] =
        'it is not dropped, because a user in spec.users still names it';
      return false;
    });

  const wantedUsers: WantedUser[] = [];
  const secrets = new Map<string, string>();
  for (const user of users) {
    const { name } = user;
    const isPresent = present.includes(user);
    const secretName = connectionSecretName(mysql.metadata.name, name);
    const other = secrets.get(secretName);
    if (isPresent && (other || isTaken(secretName))) {
      refused[fieldOf('users', user)] =
        `its Secret would be ${secretName}, which belongs to ${other ?? 'somebody else'}: give the user another name`;
      continue;
    }
    const password = isPresent ? valueIn(secret, passwordKey(name)) : undefined;
    if (isPresent && !password) return undefined;
    if (isPresent) secrets.set(secretName, name);
    const grants = grantsOf(user);
    const { maxConnections } = user;
    const digest = digestOf([password, grants, ...(maxConnections ? [maxConnections] : [])]);
    wantedUsers.push({ name, password, grants, ...(maxConnections && { maxConnections }), digest });
  }
  const drops = ensureAbsentRequestIds(mysql);
  const entries = { databases: wantedDatabases, users: wantedUsers };
  const withdrawnDrops = dropRequestsOf(mysql).filter(({ withdrawn }) => withdrawn);
  // A withdrawn id is part of the digest, so that an earlier refusal that offers it is replaced.
  const withdrawnIds = withdrawnDrops.flatMap(({ confirmDrop }) => confirmDrop ?? []);
  const requests = withdrawnIds.length > 0 ? [drops, withdrawnIds] : drops;
  const digest = drops ? `${digestOf(entries)} ${digestOf(requests)}` : digestOf(entries);
  const isCopy = Boolean(mysql.spec.restore ?? mysql.spec.follow);
  const givenOnCopy = present.flatMap(({ name, passwordSecret }) => (isCopy && passwordSecret ? name : []));
  const oldDrops = Object.entries(mysql.status?.drops ?? {}).flatMap(([field, id]) => (id ? [] : field));
  return {
    wanted: {
      ...entries,
      mysql: mysql.metadata.uid,
      oldDrops,
      withdrawnDrops,
      ...(drops && { drops }),
      digest,
      keyId: digestOf('key'),
      givenOnCopy,
      passwordDigests: Object.fromEntries(
        wantedUsers.flatMap(({ name, password }) =>
          password ? [[name, digestOf(['password', password]).slice(0, 12)]] : [],
        ),
      ),
    },
    refused,
  };
}

const READ = ['SELECT', 'SHOW VIEW'];
const WRITE = [...READ, 'CREATE TEMPORARY TABLES', 'DELETE', 'EXECUTE', 'INSERT', 'LOCK TABLES', 'UPDATE'];
/**
 * All database-level privileges. They are listed by name instead of as ALL, so that some can be revoked while
 * the user keeps working with the others.
 */
const ALL = [
  ...WRITE,
  'ALTER',
  'ALTER ROUTINE',
  'CREATE',
  'CREATE ROUTINE',
  'CREATE VIEW',
  'DROP',
  'EVENT',
  'INDEX',
  'REFERENCES',
  'TRIGGER',
];

/**
 * Returns a user's grants, merged into one for each privilege level (such as `shop.*`), in a stable order.
 */
export function grantsOf({ owner = [], readWrite = [], readOnly = [], grants = [] }: User): readonly Grant[] {
  const all = [
    ...owner.map((name) => ({ privileges: ALL, on: `${name}.*` })),
    ...readWrite.map((name) => ({ privileges: WRITE, on: `${name}.*` })),
    ...readOnly.map((name) => ({ privileges: READ, on: `${name}.*` })),
    ...grants.map(({ privileges, level: on }) => ({
      privileges: privileges
        .map((one) => one.toUpperCase())
        .flatMap((one) => (/^ALL( PRIVILEGES)?$/.test(one) && on.endsWith('.*') ? ALL : one)),
      on,
    })),
  ];
  return [...Map.groupBy(all, ({ on }) => on)]
    .map(([on, same]) => ({
      privileges: [...new Set(same.flatMap(({ privileges }) => privileges))].sort(),
      on,
    }))
    .sort((a, b) => (a.on < b.on ? -1 : 1));
}
