/**
 * Checks that a Mysql has the version, setting and user that a MysqlSource needs, and builds the kubectl
 * patch that adds a missing setting, user or grant.
 */
import { isFollower, type Mysql, type MysqlSpec } from '../../api/mysql.ts';
import { missingSourcePrivileges, SOURCE_PRIVILEGES, SOURCE_USER } from '../../api/source.ts';
import type { Verdict } from './verdict.ts';

const METADATA = 'binlog_row_metadata';

/** Returns the JSON Patch that prepares a Mysql for sources, which is empty if it is prepared. */
export function preparingPatch(spec: MysqlSpec): object[] {
  return [...configPatch(spec), ...userPatch(spec)];
}

function configPatch({ config }: MysqlSpec): object[] {
  if (!config) return [{ op: 'add', path: '/spec/config', value: { [METADATA]: 'FULL' } }];
  const isIt = (key: string): boolean =>
    key
      .toLowerCase()
      .replaceAll('-', '_')
      .replace(/^loose_/, '') === METADATA;
  const [key = METADATA, value] = Object.entries(config).find(([name]) => isIt(name)) ?? [];
  return `${value}`.toUpperCase() === 'FULL'
    ? []
    : [{ op: 'add', path: `/spec/config/${key}`, value: 'FULL' }];
}

function userPatch(spec: MysqlSpec): object[] {
  if (missingSourcePrivileges(spec).length === 0) return [];
  const grant = { level: '*.*', privileges: SOURCE_PRIVILEGES };
  const user = { name: SOURCE_USER, grants: [grant] };
  if (!spec.users) return [{ op: 'add', path: '/spec/users', value: [user] }];
  const at = spec.users.findIndex(({ name }) => name === SOURCE_USER);
  const existing = spec.users[at];
  if (!existing) return [{ op: 'add', path: '/spec/users/-', value: user }];
  const path = `/spec/users/${at}`;
  return [
    { op: 'test', path: `${path}/name`, value: SOURCE_USER },
    ...(existing.ensure === 'absent' ? [{ op: 'remove', path: `${path}/ensure` }] : []),
    existing.grants
      ? { op: 'add', path: `${path}/grants/-`, value: grant }
      : { op: 'add', path: `${path}/grants`, value: [grant] },
  ];
}

/**
 * The most databases for which `selectAdvice` suggests one grant each. For more, it suggests a grant on *.*,
 * because an entry of spec.users can have at most ten grants.
 */
const MAX_GRANTS = 5;

/**
 * Returns the status message that says how to grant SELECT on these tables to the sources' user, for a
 * backfill. That user must already be in spec.users, with grants.
 */
export function selectAdvice(
  { metadata: { namespace, name }, spec }: Mysql,
  tables: readonly string[],
): string {
  const at = spec.users?.findIndex((user) => user.name === SOURCE_USER);
  // Grant on whole databases, because a grant on a table fails while the table does not exist. Fall back to
  // *.* if a database's name has characters that a grant's `level` may not accept.
  const databases = [...new Set(tables.map((table) => table.replace(/\..*/s, '.*')))];
  const canName = databases.length <= MAX_GRANTS && databases.every((level) => /^[\w$-]+\.\*$/.test(level));
  const levels = canName ? databases : ['*.*'];
  const patch = [
    { op: 'test', path: `/spec/users/${at}/name`, value: SOURCE_USER },
    ...levels.map((level) => ({
      op: 'add',
      path: `/spec/users/${at}/grants/-`,
      value: { level, privileges: ['SELECT'] },
    })),
  ];
  return `Grant SELECT to the user ${SOURCE_USER} in spec.users of the Mysql ${name}, or run: kubectl patch -n ${namespace} mysql ${name} --type json -p '${JSON.stringify(patch)}'`;
}

/** Returns why the Mysql cannot have a source, or undefined if it can. */
export function obstacleIn(mysql: Mysql): Verdict | undefined {
  const { namespace, name } = mysql.metadata;
  if (isFollower(mysql))
    return {
      reason: 'MysqlNotSupported',
      message: `The Mysql ${name} is a follower. The source starts after its promotion.`,
    };
  if (mysql.status?.members?.some(({ version }) => version?.startsWith('5.')))
    return {
      reason: 'MysqlNotSupported',
      message: `The Mysql ${name} runs MySQL 5.7. A source needs 8.0 or later.`,
    };
  const patch = preparingPatch(mysql.spec);
  if (patch.length === 0) return undefined;
  return {
    reason: 'MysqlNotPrepared',
    message:
      `The Mysql ${name} needs ${METADATA}: FULL in spec.config, and the user ${SOURCE_USER} with ${SOURCE_PRIVILEGES.join(' and ')} on *.* in spec.users. ` +
      `That restarts no member. Add them to its manifest, or run: kubectl patch -n ${namespace} mysql ${name} --type json -p '${JSON.stringify(patch)}'`,
  };
}
