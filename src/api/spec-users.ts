/** Shared types and accessors for spec.users and spec.databases. */
import type { Mysql, MysqlSpec } from './mysql.ts';

export type User = NonNullable<MysqlSpec['users']>[number];

export const presentUsers = ({ spec: { users = [] } }: Pick<Mysql, 'spec'>): readonly User[] =>
  users.filter(({ ensure }) => ensure !== 'absent');

/**
 * Returns the databases in a user's `owner`, `readWrite` and `readOnly` lists. The first one goes into the
 * user's connection Secret.
 */
export const databasesOf = ({ owner = [], readWrite = [], readOnly = [] }: User): readonly string[] => [
  ...owner,
  ...readWrite,
  ...readOnly,
];

/** Returns the databases on which a user has privileges, including those named in `grants`. */
export const grantedDatabasesOf = (user: User): readonly string[] => [
  ...databasesOf(user),
  ...(user.grants ?? []).flatMap(({ level }) => (level === '*.*' ? [] : level.replace(/\..*/, ''))),
];

/** Returns the field path of an entry as messages show it, such as `spec.users[app]`. */
export const fieldOf = (list: 'databases' | 'users', { name }: { readonly name: string }): string =>
  `spec.${list}[${name}]`;

/** The result of reading a user's passwordSecret: the password, or the reason why it is unusable. */
export interface GivenPassword {
  readonly password?: string;
  readonly fault?: string;
  /** The version of the Secret that was read, for status.observedVersions. */
  readonly versions?: Readonly<Record<string, string>>;
}
