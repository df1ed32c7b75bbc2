/**
 * The part of my.cnf that is the same for every member and version. scripts/member/run.sh, which knows the server, adds the rest: server_id,
 * report_host, buffer sizes, settings of one version. Settings of Group Replication begin with `loose_`, because mysqld does not know them
 * while it initialises a data directory.
 */

import { storageSettingsLine } from '../protocol/storage.ts';
import { type Config, optionLines } from './options.ts';

/**
 * Variables that are fixed when a data directory is made (MySQL manual: lower_case_table_names, innodb_page_size, innodb_data_file_path
 * and, for 5.7, innodb_undo_tablespaces). The CRD forbids a change of them, but only by these names. In another spelling
 * (lower-case-table-names), the members refuse it (src/agent/tasks/config).
 */
export const FIXED: readonly string[] = [
  'innodb_data_file_path',
  'innodb_page_size',
  'innodb_undo_tablespaces',
  'lower_case_table_names',
];

/**
 * Variables on which it depends what a statement does, although the binary log does not tell them. A restore replays the log after a backup, and its server
 * must do what the members did. Otherwise it would refuse a statement, or a full-text index would lack words.
 */
const UNLOGGED: readonly string[] = [
  'innodb_ft_enable_stopword',
  'innodb_ft_max_token_size',
  'innodb_ft_min_token_size',
  'innodb_ft_server_stopword_table',
  'mysql_native_password',
  'ngram_token_size',
  'partial_revokes',
];

/** The entries of spec.config follow this line. scripts/member/options.sh knows it too. */
export const SPEC_HEADING = '# spec.config';

/** The shared part of my.cnf. `config` must have passed refusedConfig. Running members take it up when `stamp` changes (src/agent/tasks/config). */
export function myCnf(groupName: string, config: Config, stamp = ''): string {
  return [
    ...BASE,
    heapLimit(config),
    `loose_group_replication_group_name = ${groupName}`,
    '',
    `${SPEC_HEADING} ${stamp}`.trim(),
    ...optionLines(config),
    '',
  ].join('\n');
}

/** The binary log lacks a session's max_heap_table_size, so a larger MEMORY table would stop every applier. */
function heapLimit(config: Config): string {
  const own = optionLines(config, ['max_heap_table_size']).findLast((line) => /^(loose_)*max_/.test(line));
  return `maximum_max_heap_table_size = ${own?.split(' = ')[1] ?? '16M'}`;
}

/**
 * The settings with which mysqld makes a data directory, and those of the private servers of Jobs. Not the whole my.cnf: with its binary log, every member
 * would begin with transactions of its own.
 */
export const initCnf = (config: Config): string =>
  ['[mysqld]', ...optionLines(config, [...FIXED, ...UNLOGGED]), ''].join('\n');

/** Variables by which a user decides how long binary logs stay. The last one is Percona Server's. */
const RETENTION: readonly string[] = [
  'binlog_expire_logs_auto_purge',
  'binlog_expire_logs_seconds',
  'expire_logs_days',
  'binlog_space_limit',
];

const DEFAULT_BINLOG_PERCENT = 25;

/** The line for the agent. A user's retention replaces the default share. A share that the user has set applies besides it. */
export function storageSettings(bytes: number, percent: number | undefined, config: Config): string {
  const sets = (names: readonly string[]): boolean => optionLines(config, names).length > 0;
  const unasked = sets(RETENTION) ? 'never' : 'default';
  return storageSettingsLine.write({
    claimBytes: Math.ceil(bytes),
    binlogPercent: percent ?? DEFAULT_BINLOG_PERCENT,
    purge: percent === undefined ? unasked : 'always',
    sizesBinlogs: !sets(['max_binlog_size']),
    sizesUndo: !sets(['innodb_max_undo_log_size']),
  });
}

const BASE: readonly string[] = [
  '# Written by mysql-operator: changes are overwritten. Set variables in spec.config of the Mysql.',
  '[mysqld]',
  // every acknowledged write is on disk
  'sync_binlog = 1',
  'innodb_flush_log_at_trx_commit = 1',
  // what Group Replication asks for
  'gtid_mode = ON',
  'enforce_gtid_consistency = ON',
  'log_bin = binlog',
  'binlog_format = ROW',
  'relay_log = relay',
  // an applied relay log is deleted only when it is complete, by default at 1 GiB
  'max_relay_log_size = 16M',
  // purged undo pages are freed after so many batches of 5 MB: the default of 128 would fill a small volume
  'loose_innodb_purge_rseg_truncate_frequency = 16',
  'disabled_storage_engines = "MyISAM,BLACKHOLE,FEDERATED,ARCHIVE"',
  // triggers and functions without SUPER: the check protects only statement-based replication
  'loose_log_bin_trust_function_creators = ON',
  // a started member serves nothing stale: it is read-only until the group makes it the primary
  'super_read_only = ON',
  'loose_group_replication_start_on_boot = OFF',
  'loose_group_replication_bootstrap_group = OFF',
  'loose_group_replication_single_primary_mode = ON',
  // measured: 0 expels a dead member after about 6.5 s, any other value after 21 s
  'loose_group_replication_member_expel_timeout = 0',
  'loose_group_replication_autorejoin_tries = 3',
  // a primary that is cut off from the majority fences itself
  'loose_group_replication_unreachable_majority_timeout = 20',
  // a new primary answers once it has what the old one acknowledged; the default since 8.4
  'loose_group_replication_consistency = BEFORE_ON_PRIMARY_FAILOVER',
  'loose_group_replication_exit_state_action = READ_ONLY',
  // a joining member that reaches nobody tries again soon, not after a minute: DNS may not know the others yet
  'loose_group_replication_recovery_reconnect_interval = 3',
  'loose_group_replication_recovery_use_ssl = ON',
  'loose_group_replication_ssl_mode = REQUIRED',
  'skip_name_resolve = ON',
  'loose_mysqlx = OFF',
];
