/**
 * Builds the volume and settings with which a member's agent runs spec.initSql (src/agent/tasks/init-sql).
 * The reconciler never reads the SQL files.
 */
import type { EnvVar, Volume, VolumeMount } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';

export const INIT_SQL_VOLUME = 'init-sql';

interface PodParts {
  readonly volumes: readonly Volume[];
  readonly mounts: readonly VolumeMount[];
  readonly env: readonly EnvVar[];
}

export function initSqlParts({ initSql }: MysqlSpec): PodParts {
  if (!initSql) return { volumes: [], mounts: [], env: [] };
  const { configMap = '', secret } = initSql;
  // The volume is optional, so that members still start if the files are deleted after they have run.
  const options = { defaultMode: 0o440, optional: true };
  const source = secret
    ? { secret: { secretName: secret, ...options } }
    : { configMap: { name: configMap, ...options } };
  return {
    volumes: [{ name: INIT_SQL_VOLUME, ...source }],
    mounts: [{ name: INIT_SQL_VOLUME, mountPath: '/etc/mysql-init-sql', readOnly: true }],
    env: [{ name: 'INIT_SQL_KIND', value: secret ? 'Secret' : 'ConfigMap' }],
  };
}

/**
 * Returns the ConfigMap entry that says when the files of spec.initSql run, and with which default database.
 */
export function initSqlSettings({
  initSql,
  restore,
  follow,
  databases = [],
  users = [],
}: MysqlSpec): Readonly<Record<string, string>> {
  if (!initSql) return {};
  const when = databases.length + users.length > 0 ? 'after-users' : 'now';
  const database = databases.find(({ ensure }) => ensure !== 'absent')?.name ?? '';
  return { 'init-sql': `${restore || follow ? 'never' : when} ${database}\n` };
}
