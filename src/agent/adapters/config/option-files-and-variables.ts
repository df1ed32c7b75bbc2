/** Reads and writes a member's option files, and the system variables of its running server. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { SPEC_HEADING } from '../../../mysql/config/my-cnf.ts';
import { settingsDigestQuery } from '../../../mysql/config/read-safety-settings.ts';
import { CLIENTS } from '../../../mysql/report/find-write-blocker.ts';
import type { Sql } from '../../../mysql/sql/queryable.ts';
import { quoteText } from '../../../mysql/sql/quote.ts';
import type { ConfigPort, SpecConfig } from '../../tasks/config/io-interface.ts';
import type { SettingsPort } from '../../tasks/config/notify-on-set-global.ts';
import { readLine, readText, replaceFile } from '../pod-local-file-io.ts';
import type { PodContext } from '../shared-dependencies.ts';
import { STATEMENT_COLUMNS, type StatementCount } from '../unlogged/count-suspect-statements.ts';
import { DryRuns, joinOptionLines } from './mysqld-dry-run.ts';
import { resultOfError, setGlobal } from './set-global.ts';

/** The timeout of each statement that applies spec.config. */
const STATEMENT_TIMEOUT_MS = 20_000;
/**
 * The name of the pod's own copy of the option file that all members share. Each start of mysqld reads this
 * copy, which scripts/member/options.sh creates in /var/run/mysqld.
 */
export const SHARED_OPTION_FILE = 'shared.cnf';

/** Splits the shared option file into the operator's own lines (`base`) and the section from spec.config. */
function split(text: string): SpecConfig & { readonly base: readonly string[] } {
  const lines = text.split('\n');
  const at = lines.findIndex((line) => line.startsWith(SPEC_HEADING));
  if (at < 0) return { base: lines, stamp: undefined, entries: [] };
  const [digest, pods = ''] = lines[at]?.slice(SPEC_HEADING.length + 1).split(' ') ?? [];
  const stamp = digest ? { digest, pods } : undefined;
  return { base: lines.slice(0, at), stamp, entries: lines.slice(at + 1).filter(Boolean) };
}

export function configPort(pod: PodContext): ConfigPort {
  const { server, tools, folders } = pod;
  const dryRuns = new DryRuns(pod);
  const keptBase = () => split(readLine(folders.run, SHARED_OPTION_FILE)).base;
  // Each statement gets a new session, because a timeout in spec.config may close one that is idle during a
  // dry run.
  const inSession = <Value>(work: (sql: Sql) => Promise<Value>) =>
    server.inSession(undefined, work, STATEMENT_TIMEOUT_MS);

  return {
    wanted: () => split(readLine(folders.config, 'my.cnf')),
    kept() {
      const text = readText(folders.run, SHARED_OPTION_FILE);
      return text === undefined ? undefined : split(text);
    },
    keep({ stamp, entries }) {
      const heading = stamp ? `${SPEC_HEADING} ${stamp.digest} ${stamp.pods}` : SPEC_HEADING;
      replaceFile(
        join(folders.run, SHARED_OPTION_FILE),
        joinOptionLines([...keptBase(), heading, ...entries]),
      );
    },

    dryRun(entries) {
      // Drop the last line of the member's my.cnf, which is the `!include` of shared.cnf. The dry run gets
      // that file's lines inline instead, with `entries` in place of the current spec.config.
      const own = readLine(folders.run, 'my.cnf').split('\n');
      if (!own.pop()?.startsWith('!include ')) throw new Error("the member's my.cnf is incomplete");
      return dryRuns.read([...own, ...keptBase(), ...entries]);
    },
    respell: (entries) => dryRuns.respell(entries),
    validate: async () => (server.dialect.validatesOptions ? dryRuns.validate() : undefined),
    async memoryLimit() {
      const { output } = await tools.run('config-memory-limit', { tool: 'memory-limit' });
      return Number(output.toString()) || undefined;
    },

    async serverStart() {
      await inSession((sql) => sql.results('DO 0'));
      // The file's time is part of the id, because mysqld may get the same pid in a new container.
      return `${readLine(folders.run, 'mysqld.pid')} ${statSync(join(folders.run, 'mysqld.pid')).mtimeMs}`;
    },
    async isInstalled(name) {
      const text = quoteText(name);
      const query =
        `SELECT COUNT(*) FROM performance_schema.global_variables WHERE VARIABLE_NAME = ${text}` +
        ` AND (INSTR(${text}, '.') OR EXISTS (SELECT 1 FROM mysql.plugin WHERE INSTR(${text}, name) = 1))`;
      return (await inSession((sql) => sql.value(query))) === '1';
    },
    setGlobal: (assignments) => inSession((sql) => setGlobal(sql, assignments)).catch(resultOfError),

    isOutOfConnections: async () =>
      (await server.value(
        `SELECT ${CLIENTS} >= @@global.max_connections FROM performance_schema.threads`,
      )) === '1',
    async raiseMaxConnections(limit) {
      await server.results(
        `SET GLOBAL max_connections = GREATEST(@@global.max_connections, CAST(${limit} AS UNSIGNED))`,
      );
    },
  };
}

export const settingsPort = ({ server }: PodContext, count: StatementCount): SettingsPort => ({
  async settingsDigest() {
    const [row = {}] = await server.rows(`${settingsDigestQuery(server.version)}, ${STATEMENT_COLUMNS}`);
    return Object.values(count.takeFrom(row, server.ownSets))
      .map((value) => value ?? 'NULL')
      .join(' ');
  },
});
