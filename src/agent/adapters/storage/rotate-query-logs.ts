/** Finds, measures and rotates the files of the slow query log and the general query log. */
import { rename, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { LOG_TABLES, QUERY_LOGS, rotatedName } from '../../../mysql/config/query-log-limits.ts';
import type { QueryLogsPort } from '../../tasks/storage/rotate-query-logs.ts';
import type { PodContext } from '../shared-dependencies.ts';

const VARIABLES = ['log_output', ...QUERY_LOGS.flatMap((name) => [name, `${name}_file`])];
const SETTINGS = `SELECT ${VARIABLES.map((name) => `@@global.${name} AS ${name}`).join(', ')}`;

export function queryLogsPort({ server, folders }: PodContext): QueryLogsPort {
  async function run(statement: string): Promise<void> {
    await server.inSession(undefined, (sql) => sql.results(statement));
  }

  return {
    async settings() {
      const [row = {}] = await server.rows(SETTINGS);
      return QUERY_LOGS.map((name) => {
        const file = resolve(folders.data, row[`${name}_file`] ?? '/');
        return {
          name,
          isOn: row[name] === '1',
          outputs: row.log_output?.split(',') ?? [],
          file: file.startsWith(`${folders.volume}/`) ? file : undefined,
          tableFile: join(folders.data, 'mysql', `${LOG_TABLES[name]}.CSV`),
        };
      });
    },
    bytesOf: (file) =>
      stat(file).then(
        ({ size }) => size,
        (error: NodeJS.ErrnoException) => (error.code === 'ENOENT' ? undefined : Promise.reject(error)),
      ),
    rotate: (file) => rename(file, rotatedName(file)),
    // A FLUSH that reached the binary log would be an errant transaction on a secondary.
    reopen: (name) => run(`FLUSH NO_WRITE_TO_BINLOG ${name === 'general_log' ? 'GENERAL' : 'SLOW'} LOGS`),
    logToFiles: () => run("SET GLOBAL log_output = 'FILE'"),
  };
}
