/** Turns a simulated member's state into the query results that the reconciler's SQL client expects. */
import type { SuccessfulReport } from '../../src/mysql/members-interface.ts';
import type { Row } from '../support/mysql-wire.ts';

const flag = (isSet: boolean): string => (isSet ? '1' : '0');

const SETTINGS: Row = {
  binlog_error_action: 'ABORT_SERVER',
  binlog_format: 'ROW',
  default_storage_engine: 'InnoDB',
  gtid_mode: 'ON',
  init_connect: '',
  init_replica: '',
  innodb_force_recovery: '0',
  log_replica_updates: '1',
  replica_exec_mode: 'STRICT',
  replica_skip_errors: 'OFF',
  replica_type_conversions: '',
  sync_binlog: '1',
  innodb_flush_log_at_trx_commit: '1',
  innodb_doublewrite: 'ON',
  innodb_flush_method: 'O_DIRECT',
  innodb_checksum_algorithm: 'crc32',
  innodb_log_checksums: '1',
  innodb_log_compressed_pages: '1',
};

/** Each entry pairs a substring that identifies a query with a function that builds the query's rows. */
const QUERIES: readonly (readonly [string, (report: SuccessfulReport) => readonly Row[]])[] = [
  ['@@version AS version', ({ version, uuid }) => [{ version, uuid }]],
  [
    'gtid_executed AS executed',
    ({ executed, superReadOnly }) => [
      { executed, readonly: flag(superReadOnly), writable: flag(!superReadOnly), marked: '0' },
    ],
  ],
  [
    'MEMBER_STATE AS state',
    ({ uuid, state, peers }) =>
      (peers.length > 0 ? peers : [{ uuid, host: '', state, role: undefined }]).map((peer) => ({
        id: peer.uuid,
        host: peer.host,
        state: peer.state,
        role: peer.role ?? '',
      })),
  ],
  ['VIEW_ID AS view', ({ viewId }) => [{ view: viewId ?? null }]],
  ['AS received', ({ received }) => [{ received }]],
  ['AS users', ({ users }) => [{ users: users ? JSON.stringify(users) : null }]],
  [
    'user_variables_by_thread',
    ({ agent = {} }) => Object.entries(agent).map(([name, value]) => ({ name, value })),
  ],
  ['SELECT enabled FROM', ({ fenced }) => [{ enabled: flag(!fenced) }]],
  ['AS binlog_format', () => [{ ...SETTINGS, waiting: '0' }]],
  ['SHOW BINARY LOG STATUS', () => [{ Binlog_Do_DB: '', Binlog_Ignore_DB: '' }]],
  ['AS only_local', () => [{ counts: '1', only_local: null }]],
  // The lock for joins and rebuilds is always free, because the benchmark runs only one reconciler.
  ['AS locked', () => [{ locked: '1' }]],
];

/**
 * Returns the rows with which a simulated member answers a SQL query. A query that is not in QUERIES gets an
 * empty result, as it would from a healthy member.
 */
export const rowsFor = (statement: string, report: SuccessfulReport): readonly Row[] =>
  QUERIES.find(([part]) => statement.includes(part))?.[1](report) ?? [];
