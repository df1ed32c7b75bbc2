/** What spec.users and spec.databases say, in the words that several rooms need. */
import type { Mysql, MysqlSpec } from './mysql.ts';

export type User = NonNullable<MysqlSpec['users']>[number];

export const presentUsers = ({ spec: { users = [] } }: Pick<Mysql, 'spec'>): readonly User[] =>
  users.filter(({ ensure }) => ensure !== 'absent');

/** All that a user names, beginning with the one that its Secret names. */
export const databasesOf = ({ owner = [], readWrite = [], readOnly = [] }: User): readonly string[] => [
  ...owner,
  ...readWrite,
  ...readOnly,
];

/** The databases on which a user gets privileges, by its lists or by its grants. */
export const grantedDatabasesOf = (user: User): readonly string[] => [
  ...databasesOf(user),
  ...(user.grants ?? []).flatMap(({ level }) => (level === '*.*' ? [] : level.replace(/\..*/, ''))),
];

/** `spec.users[app]`: where a person finds it. */
export const fieldOf = (list: 'databases' | 'users', { name }: { readonly name: string }): string =>
  `spec.${list}[${name}]`;

/** What a passwordSecret holds, or why it is of no use. */
export interface GivenPassword {
  readonly password?: string;
  readonly fault?: string;
  /** Its Secret, for status.observedVersions. */
  readonly versions?: Readonly<Record<string, string>>;
}
