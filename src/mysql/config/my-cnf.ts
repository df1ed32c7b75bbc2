/**
 * Generates the part of my.cnf that is the same for every member and MySQL version. scripts/member/run.sh
 * adds the rest in the pod: server_id, report_host, buffer sizes and version-specific settings.
 *
 * Group Replication settings have the prefix `loose_`, because mysqld does not know them while it initialises
 * a data directory.
 */

import { storageSettingsLine } from '../agent-protocol/volume-settings-and-usage-codecs.ts';
import { wantsSqlLayerKeys } from './configured-foreign-keys.ts';
import { type Config, optionLines } from './validate-and-render-options.ts';

/**
 * The variables that cannot change after a data directory is initialised (see each in the MySQL manual;
 * innodb_undo_tablespaces is fixed only in 5.7). The CRD rejects a change under exactly these names. A change
 * in another spelling, such as lower-case-table-names, is rejected by the agent (src/agent/tasks/config).
 */
export const FIXED: readonly string[] = [
  'innodb_data_file_path',
  'innodb_page_size',
  'innodb_undo_tablespaces',
  'lower_case_table_names',
];

/**
 * Variables that affect the result of a statement, but that the binary log does not record. The server that
 * replays the log in a restore needs the same values as the members. Otherwise it could reject a statement,
 * or build a full-text index that lacks words.
 */
const NEEDED_FOR_REPLAY: readonly string[] = [
  'innodb_ft_enable_stopword',
  'innodb_ft_max_token_size',
  'innodb_ft_min_token_size',
  'innodb_ft_server_stopword_table',
  'mysql_native_password',
  'ngram_token_size',
  'partial_revokes',
];

/**
 * The line of my.cnf after which the entries of spec.config begin. scripts/member/options.sh searches for it.
 */
export const SPEC_HEADING = '# spec.config';

/**
 * Returns the shared part of my.cnf. `config` must have passed `configValidationErrors`. The agents apply the
 * file to running members when `stamp` changes (src/agent/tasks/config).
 */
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

/**
 * Returns the option that keeps sessions from raising max_heap_table_size above the configured value. The
 * binary log does not record a session's value, so a larger MEMORY table would stop every applier.
 */
function heapLimit(config: Config): string {
  const own = optionLines(config, ['max_heap_table_size']).findLast((line) => /^(loose_)*max_/.test(line));
  return `maximum_max_heap_table_size = ${own?.split(' = ')[1] ?? '16M'}`;
}

/**
 * Returns init.cnf, the option file for initialising a data directory and for the temporary mysqld that
 * backup and restore Jobs run. The full my.cnf would turn on the binary log, so each member would start with
 * transactions of its own.
 *
 * The line on foreign keys repeats MySQL's default. It keeps scripts/lib/foreign-keys.sh from marking new
 * data for InnoDB's own keys.
 */
export const initCnf = (config: Config): string =>
  [
    '[mysqld]',
    ...optionLines(config, [...FIXED, ...NEEDED_FOR_REPLAY]),
    ...(wantsSqlLayerKeys(config) ? ['loose_innodb_native_foreign_keys = OFF'] : []),
    '',
  ].join('\n');

/** The variables that control binary log retention. binlog_space_limit exists only in Percona Server. */
const RETENTION: readonly string[] = [
  'binlog_expire_logs_auto_purge',
  'binlog_expire_logs_seconds',
  'expire_logs_days',
  'binlog_space_limit',
];

const DEFAULT_BINLOG_PERCENT = 25;

/**
 * Returns the storage settings for the agent, as one line of the ConfigMap. `percent` is the share of the
 * volume that binary logs may use. A retention variable in spec.config disables the default share, but an
 * explicit `percent` always applies.
 */
export function storageSettings(bytes: number, percent: number | undefined, config: Config): string {
  const sets = (names: readonly string[]): boolean => optionLines(config, names).length > 0;
  const defaultPolicy = sets(RETENTION) ? 'never' : 'default';
  return storageSettingsLine.write({
    claimBytes: Math.ceil(bytes),
    binlogPercent: percent ?? DEFAULT_BINLOG_PERCENT,
    purge: percent === undefined ? defaultPolicy : 'always',
    sizesBinlogs: !sets(['max_binlog_size']),
    sizesUndo: !sets(['innodb_max_undo_log_size']),
  });
}

const BASE: readonly string[] = [
  '# Written by mysql-operator: changes are overwritten. Set variables in spec.config of the Mysql.',
  '[mysqld]',
  // Flush every commit to disk before acknowledging it.
  'sync_binlog = 1',
  'innodb_flush_log_at_trx_commit = 1',
  // Group Replication requires these settings.
  'gtid_mode = ON',
  'enforce_gtid_consistency = ON',
  'log_bin = binlog',
  'binlog_format = ROW',
  'relay_log = relay',
  // Keep relay logs small. An applied relay log is deleted only once it is full, by default at 1 GiB.
  'max_relay_log_size = 16M',
  // InnoDB frees purged undo pages after this many batches of 5 MB. The default of 128 would fill a small
  // volume.
  'loose_innodb_purge_rseg_truncate_frequency = 16',
  'disabled_storage_engines = "MyISAM,BLACKHOLE,FEDERATED,ARCHIVE"',
  // Allow creating triggers and functions without SUPER. That check protects only statement-based
  // replication.
  'loose_log_bin_trust_function_creators = ON',
  // A member may start with stale data, so it is read-only until the group makes it the primary.
  'super_read_only = ON',
  'loose_group_replication_start_on_boot = OFF',
  'loose_group_replication_bootstrap_group = OFF',
  'loose_group_replication_single_primary_mode = ON',
  // As measured, 0 expels a dead member after about 6.5 s, and any other value after 21 s.
  'loose_group_replication_member_expel_timeout = 0',
  'loose_group_replication_autorejoin_tries = 3',
  // A primary that is cut off from the majority fences itself after this many seconds.
  'loose_group_replication_unreachable_majority_timeout = 20',
  // A new primary holds queries until it has applied all that the old one acknowledged. This is the default
  // since 8.4.
  'loose_group_replication_consistency = BEFORE_ON_PRIMARY_FAILOVER',
  'loose_group_replication_exit_state_action = READ_ONLY',
  // A joining member that reaches no donor retries after 3 s instead of a minute, because the other members
  // may just not be in DNS yet.
  'loose_group_replication_recovery_reconnect_interval = 3',
  'loose_group_replication_recovery_use_ssl = ON',
  'loose_group_replication_ssl_mode = REQUIRED',
  'skip_name_resolve = ON',
  'loose_mysqlx = OFF',
];
