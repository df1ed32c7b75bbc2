/**
 * The part of my.cnf that is the same for every member and version. scripts/run.sh, which knows the server, adds the rest: server_id,
 * report_host, buffer sizes, settings of one version. Settings of Group Replication begin with `loose_`, because mysqld does not know them
 * while it initialises a data directory.
 */

/** Variables that the operator sets itself: without `loose_`, with underscores. A pattern ends in `*`. */
const RESERVED: readonly string[] = [
  'admin_address',
  'autocommit',
  'basedir',
  'binlog_checksum',
  'binlog_format',
  'bind_address',
  'clone_*',
  'datadir',
  'default_authentication_plugin',
  'disabled_storage_engines',
  'enforce_gtid_consistency',
  'group_replication*',
  'gtid_*',
  'init_file',
  'log_bin*',
  'log_error',
  'log_replica_updates',
  'log_slave_updates',
  'master_info_repository',
  'mysqlx*',
  'pid_file',
  'plugin_dir',
  'plugin_load*',
  'port',
  'read_only',
  'relay_log*',
  'report_*',
  'server_id',
  'server_uuid',
  'skip_*',
  'socket',
  'super_read_only',
  'tmpdir',
  'transaction_write_set_extraction',
  'user',
];

/**
 * Variables that are fixed when a data directory is made (MySQL manual: lower_case_table_names, innodb_page_size, innodb_data_file_path
 * and, for 5.7, innodb_undo_tablespaces). The CRD forbids a change of them, but only by these names: with another spelling
 * (lower-case-table-names), a change gets through and stops the rollout at its first member.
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

/** A dot stands in the variables of a component, for example validate_password.policy. */
const VARIABLE = /^[a-z][a-z0-9_]*(\.[a-z][a-z0-9_]*)?$/;

/** mysqld reads dashes as underscores and ignores case. */
const normal = (name: string): string => name.toLowerCase().replaceAll('-', '_');

/** The name without the prefixes that mysqld accepts before any name (MySQL manual, Program Option Modifiers). */
const variable = (name: string): string => normal(name).replace(/^(loose_|disable_|enable_|maximum_)+/, '');

const isReserved = (name: string): boolean =>
  RESERVED.some((one) =>
    one.endsWith('*') ? variable(name).startsWith(one.slice(0, -1)) : variable(name) === one,
  );

/** One sentence for each entry of spec.config that we cannot accept, with the field and the way out. Empty when all are fine. */
export function refusedConfig(config: Readonly<Record<string, string>> | undefined): readonly string[] {
  return Object.entries(config ?? {}).flatMap(([name, value]) => {
    if (!VARIABLE.test(normal(name))) {
      return `spec.config: ${JSON.stringify(name)} is no name of a mysqld variable: use letters, digits, "_" and "."`;
    }
    if (isReserved(name)) return `spec.config.${name} is set by the operator itself: remove it`;
    // biome-ignore lint/suspicious/noControlCharactersInRegex: a line break would begin another setting
    if (/[\x00-\x1f]/.test(value))
      return `spec.config.${name} may not hold line breaks or control characters`;
    return [];
  });
}

/** The shared part of my.cnf. `config` must have passed refusedConfig. It is sorted, so that equal settings give equal files. */
export function myCnf(groupName: string, config: Readonly<Record<string, string>> | undefined): string {
  return [
    ...BASE,
    `loose_group_replication_group_name = ${groupName}`,
    '',
    '# spec.config',
    ...settings(config),
    '',
  ].join('\n');
}

/**
 * The settings with which mysqld makes a data directory, and those of the private servers of Jobs. Not the whole my.cnf: with its binary log, every member
 * would begin with transactions of its own.
 */
export const initCnf = (config: Readonly<Record<string, string>> | undefined): string =>
  ['[mysqld]', ...settings(config, [...FIXED, ...UNLOGGED]), ''].join('\n');

/** Variables by which a user decides how long binary logs stay. The last one is Percona Server's. */
const RETENTION: readonly string[] = [
  'binlog_expire_logs_auto_purge',
  'binlog_expire_logs_seconds',
  'expire_logs_days',
  'binlog_space_limit',
];

const DEFAULT_BINLOG_PERCENT = 25;

/**
 * The line for scripts/agent-storage.sh: bytes of a volume, the share of the binary logs, whether they are purged, and who sizes their files and the undo
 * tablespaces. A user's retention replaces the default share. A share that the user has set applies besides it.
 */
export function storageSettings(
  bytes: number,
  percent: number | undefined,
  config: Readonly<Record<string, string>> | undefined,
): string {
  const sets = (names: readonly string[]): boolean => settings(config, names).length > 0;
  const unasked = sets(RETENTION) ? 'never' : 'default';
  return [
    Math.ceil(bytes),
    percent ?? DEFAULT_BINLOG_PERCENT,
    percent === undefined ? unasked : 'always',
    ...['max_binlog_size', 'innodb_max_undo_log_size'].map((name) => (sets([name]) ? 'own' : 'auto')),
  ].join(' ');
}

const settings = (
  config: Readonly<Record<string, string>> | undefined,
  only?: readonly string[],
): readonly string[] =>
  Object.entries(config ?? {})
    .map(([name, value]) => [normal(name), value] as const)
    .filter(([name]) => only?.includes(variable(name)) ?? true)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name} = ${quoted(value)}`);

/** Quotes protect `#` and spaces. A backslash is an escape character in option files (MySQL manual, Using Option Files). */
const quoted = (value: string): string =>
  /^[A-Za-z0-9_.:/,+-]*$/.test(value) ? value : `"${value.replaceAll('\\', '\\\\').replaceAll('"', '\\"')}"`;

const BASE: readonly string[] = [
  '# Written by mysql-operator: changes are overwritten. Set variables in spec.config of the Mysql.',
  '[mysqld]',
  '# every acknowledged write is on disk',
  'sync_binlog = 1',
  'innodb_flush_log_at_trx_commit = 1',
  '# what Group Replication asks for',
  'gtid_mode = ON',
  'enforce_gtid_consistency = ON',
  'log_bin = binlog',
  'binlog_format = ROW',
  'relay_log = relay',
  '# an applied relay log is deleted only when it is complete, by default at 1 GiB',
  'max_relay_log_size = 16M',
  '# purged undo pages are freed after so many batches of 5 MB: the default of 128 would fill a small volume',
  'loose_innodb_purge_rseg_truncate_frequency = 16',
  'disabled_storage_engines = "MyISAM,BLACKHOLE,FEDERATED,ARCHIVE"',
  '# triggers and functions without SUPER: the check protects only statement-based replication',
  'loose_log_bin_trust_function_creators = ON',
  '# a started member serves nothing stale: it is read-only until the group makes it the primary',
  'super_read_only = ON',
  'loose_group_replication_start_on_boot = OFF',
  'loose_group_replication_bootstrap_group = OFF',
  'loose_group_replication_single_primary_mode = ON',
  '# measured: 0 expels a dead member after about 6.5 s, any other value after 21 s',
  'loose_group_replication_member_expel_timeout = 0',
  'loose_group_replication_autorejoin_tries = 3',
  '# a primary that is cut off from the majority fences itself',
  'loose_group_replication_unreachable_majority_timeout = 20',
  '# a new primary answers once it has what the old one acknowledged; the default since 8.4',
  'loose_group_replication_consistency = BEFORE_ON_PRIMARY_FAILOVER',
  'loose_group_replication_exit_state_action = READ_ONLY',
  '# a joining member that reaches nobody tries again soon, not after a minute: DNS may not know the others yet',
  'loose_group_replication_recovery_reconnect_interval = 3',
  'loose_group_replication_recovery_use_ssl = ON',
  'loose_group_replication_ssl_mode = REQUIRED',
  'skip_name_resolve = ON',
  'loose_mysqlx = OFF',
];
