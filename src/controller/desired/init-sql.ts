/** What a member needs for spec.initSql (src/agent/tasks/init-sql). The operator itself never reads the files. */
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
  // optional: members must still start when the files are deleted after their run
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

/** For the ConfigMap: when the files run, and their default database. */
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
