/**
 * Reads the files of spec.initSql, runs them with the mysql client of the MySQL image, and records their
 * progress in a table.
 */
import { readdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { OPERATOR_USER } from '../../../api/operator-account-names.ts';
import { wasBegunBy } from '../../../mysql/group/timeline-marker-gtids.ts';
import { parseGtidSet } from '../../../mysql/gtid.ts';
import { SYSTEM_SCHEMAS } from '../../../mysql/sql/catalog.ts';
import { serverError } from '../../../mysql/sql/classify-errors.ts';
import { quoteName, quoteText } from '../../../mysql/sql/quote.ts';
import { type InitSqlPort, OVERALL_ENTRY, type RecordState } from '../../tasks/init-sql/io-interface.ts';
import { readLine } from '../pod-local-file-io.ts';
import type { PodContext } from '../shared-dependencies.ts';
import { chunksOf, firstLineBypassingBinlog, statementsOf } from './read-sql-file.ts';

const SCHEMA = 'mysql_operator';
const TABLE = 'init_sql';
const RECORD = `${SCHEMA}.${TABLE}`;
const CREATE_RECORD =
  `CREATE DATABASE IF NOT EXISTS ${SCHEMA}; CREATE TABLE IF NOT EXISTS ${RECORD} (file VARCHAR(253) PRIMARY KEY,` +
  " state VARCHAR(16) NOT NULL, error VARCHAR(600) NOT NULL DEFAULT '') ENGINE = InnoDB CHARACTER SET ascii COLLATE ascii_bin";
/**
 * Returns SQL that records a file's state. It commits explicitly because it also runs in the session of the
 * user's file, where autocommit may be off.
 */
const insert = (file: string, state: RecordState): string =>
  `INSERT INTO ${RECORD} (file, state) VALUES (${quoteText(file)}, '${state}'); COMMIT`;

const USER_TABLE =
  'SELECT 1 FROM information_schema.TABLES' +
  ` WHERE TABLE_SCHEMA NOT IN (${SYSTEM_SCHEMAS.map(quoteText)}) LIMIT 1`;
/**
 * Selects how many entries of spec.users the server refused to create. The reconciler stores that list in an
 * attribute of the operator's account after it has created the users
 * (src/mysql/accounts/apply-users-and-databases.ts), so a result of 0 means that all users exist.
 */
const REFUSED_USERS =
  "SELECT JSON_LENGTH(ATTRIBUTE, '$.users.refused') FROM information_schema.USER_ATTRIBUTES" +
  ` WHERE USER = '${OPERATOR_USER}' AND HOST = '%'`;

/** The timeout of the agent's own statements. It is long because a commit waits for the group. */
const STATEMENT_TIMEOUT_MS = 60_000;
const REQUEST = 'init-sql';
/**
 * The options of the mysql client. --binary-mode disables client commands such as `system`, except for
 * DELIMITER.
 */
const CLIENT_OPTIONS = [
  '--binary-mode',
  '--comments',
  '--skip-reconnect',
  '--local-infile=0',
  '--max-allowed-packet=1G',
];
const CLIENT_ERROR = /ERROR((?: \d+)?(?: \([0-9A-Z]{5}\))?(?: at line \d+)?): ([^\n]*)/;

const unlessAbsent = (error: NodeJS.ErrnoException): undefined => {
  if (error.code !== 'ENOENT') throw error;
};
const unlessRefused = (error: unknown): undefined => {
  if (serverError(error) === undefined) throw error;
};

export function initSqlPort({ server, tools, folders, env }: PodContext): InitSqlPort {
  const rows = (query: string) => server.inSession(undefined, (sql) => sql.rows(query), STATEMENT_TIMEOUT_MS);
  const value = async (query: string) => Object.values((await rows(query))[0] ?? {})[0];
  const sizeOf = async (path: string) => (await stat(path).catch(unlessAbsent))?.size;
  // This marker file shows that the volume is new, so that spec.initSql may run on it. scripts/member/init.sh
  // creates it empty when it initializes the volume.
  const marker = join(folders.data, 'init-sql-due');

  return {
    isSecret: env.INIT_SQL_KIND === 'Secret',
    settings() {
      const [, when, database = ''] = /^(\S+) ?(.*)/.exec(readLine(folders.config, 'init-sql')) ?? [];
      if (!when) return undefined;
      return { when: when === 'never' || when === 'after-users' ? when : 'now', database };
    },
    async files() {
      // Skip names that begin with two dots, which are the kubelet's own entries in the mount.
      const names = ((await readdir(folders.initSql).catch(unlessAbsent)) ?? []).sort();
      return [/^\.[^.]/, /^[^.]/].flatMap((kind) => names.filter((name) => kind.test(name)));
    },
    check: (file) =>
      firstLineBypassingBinlog(chunksOf(join(folders.initSql, file))).then(
        (line) => ({ isReadable: true, unloggedLine: line }),
        () => ({ isReadable: false }),
      ),

    async origin() {
      const size = await sizeOf(marker);
      if (size === undefined) return 'old';
      return size === 0 ? 'new' : 'joined';
    },
    async markJoined() {
      if ((await sizeOf(marker)) === 0) await writeFile(marker, 'joined\n');
    },
    markOld: () => rm(marker, { force: true }),
    async isRestored() {
      // Legacy (data of 78f6dde): That release marked a restored volume with the file `restored`, so
      // spec.initSql is skipped for that marker too.
      const marks = ['restore-done', 'restored'].map((name) =>
        stat(join(folders.data, name)).catch(unlessAbsent),
      );
      return (await Promise.all(marks)).some((mark) => mark?.isFile());
    },

    isWritable: async () => (await value('SELECT @@global.super_read_only')) === '0',
    async hasBegunData() {
      const [row] = await rows('SELECT @@global.gtid_executed AS executed, @@server_uuid AS uuid');
      return wasBegunBy(parseGtidSet(row?.executed ?? ''), row?.uuid ?? '');
    },
    hasUserTables: async () => (await value(USER_TABLE)) !== undefined,
    hasUsers: async () => (await value(REFUSED_USERS).catch(unlessRefused)) === '0',
    canUse: async (database) => (await rows(`USE ${quoteName(database)}`).catch(unlessRefused)) !== undefined,

    async record() {
      const exists = `SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = '${SCHEMA}' AND TABLE_NAME = '${TABLE}'`;
      // Check for the table first, because even a CREATE ... IF NOT EXISTS that does nothing consumes a GTID.
      if (!(await value(exists))) await rows(CREATE_RECORD);
      const entries = await rows(`SELECT file, state, error FROM ${RECORD}`);
      return new Map(
        entries.map(({ file, state, error }) => [
          file ?? OVERALL_ENTRY,
          { state: state as RecordState, error: error ?? '' },
        ]),
      );
    },
    openRecord: async (state) => void (await rows(insert(OVERALL_ENTRY, state))),
    async closeEntry(file, { state, error }) {
      await rows(
        `UPDATE ${RECORD} SET state = '${state}', error = ${quoteText(error)}` +
          ` WHERE file = ${quoteText(file)} AND state IN ('started', 'pending'); COMMIT`,
      );
    },

    startClient: (file, database) =>
      tools.startStreamed(
        REQUEST,
        {
          tool: 'mysql',
          // If the file is already recorded, the INSERT in --init-command fails and the client exits without
          // running it.
          args: [
            ...CLIENT_OPTIONS,
            `--init-command=${insert(file, 'started')}`,
            ...(database ? [`--database=${database}`] : []),
          ],
          discardsOutput: true,
        },
        statementsOf(() => chunksOf(join(folders.initSql, file))),
      ),
    hasClient: () => tools.has(REQUEST),
    async clientError() {
      const { exitCode, errors } = await tools.outcome(REQUEST);
      if (exitCode === 0) return undefined;
      const [, where = '', message = ''] = CLIENT_ERROR.exec(Buffer.from(errors).toString('latin1')) ?? [];
      return { where, message };
    },
    removeClient: () => tools.remove(REQUEST),
  };
}
