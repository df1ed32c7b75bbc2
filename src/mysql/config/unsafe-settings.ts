/**
 * Lists the settings that can lose acknowledged writes, and those that only trade durability for speed.
 * test/mysqld/config/options-review.test.ts checks both lists against the options of real servers.
 */

/**
 * The way in which an unsafe setting can lose writes.
 * - `unlogged`: writes bypass the binary log, so other members and restores lack them.
 * - `unreplayable`: the members stay identical, but a restore may not reproduce the writes.
 * - `skipped`: a member may drop or change the writes that it replicates.
 * - `volatile`: the server's own data is at risk.
 */
export type Harm = 'unlogged' | 'unreplayable' | 'skipped' | 'volatile';

export interface UnsafeVariable {
  readonly harm: Harm;
  /** The setting's effect, worded to follow its name in a message. */
  readonly effect: string;
  /** True if SET GLOBAL can restore a safe value without a restart. */
  readonly isDynamic?: true;
  /**
   * Matches the safe values. If it is absent, every value is unsafe. The unsafe values cannot be listed
   * instead, because mysqld also accepts a value's index or a prefix of its name.
   */
  readonly unless?: RegExp;
}

const OFF = /^(off|false|no|0)$/i;
const NO_LOG_SWITCH = /^(?!.*sql_log_bin)/is;
/** Matches a path on the data volume: one that has no `..`, and is relative or under /var/lib/mysql. */
const ON_VOLUME = /^(?!.*\.\.)(?!\/(?!var\/lib\/mysql(\/|$)))/;

const UNLOGGED = { harm: 'unlogged', effect: 'keeps writes out of the binary log' } as const;
const FILTER = { harm: 'skipped', effect: 'drops or redirects the writes of a replication channel' } as const;
const OFF_VOLUME = {
  harm: 'volatile',
  effect: 'puts files of InnoDB outside the volume',
  unless: ON_VOLUME,
} as const;

const UNSAFE: Readonly<Record<string, UnsafeVariable>> = {
  binlog_do_db: UNLOGGED,
  binlog_ignore_db: UNLOGGED,
  init_connect: { ...UNLOGGED, isDynamic: true, unless: NO_LOG_SWITCH },
  init_replica: { ...UNLOGGED, isDynamic: true, unless: NO_LOG_SWITCH },
  // By default, writes through the memcached plugin of MySQL 8.0 bypass the binary log.
  plugin_load_add: { ...UNLOGGED, unless: /^(?!.*memcached)/i },
  binlog_error_action: {
    harm: 'unreplayable',
    effect: 'lets writes go on without the binary log after an error',
    isDynamic: true,
    unless: /^(abort_server|1)$/i,
  },
  replica_skip_errors: { harm: 'skipped', effect: 'skips replicated writes that fail', unless: /^(off|)$/i },
  replica_exec_mode: {
    harm: 'skipped',
    effect: 'skips replicated writes that do not fit',
    isDynamic: true,
    unless: /^(strict|0)$/i,
  },
  replica_type_conversions: {
    harm: 'skipped',
    effect: 'cuts replicated values to fit',
    isDynamic: true,
    unless: /^(0|(all_(non_lossy|signed|unsigned),?)*)$/i,
  },
  replicate_do_db: FILTER,
  replicate_do_table: FILTER,
  replicate_ignore_db: FILTER,
  replicate_ignore_table: FILTER,
  replicate_rewrite_db: FILTER,
  replicate_wild_do_table: FILTER,
  replicate_wild_ignore_table: FILTER,
  default_storage_engine: {
    harm: 'volatile',
    effect: 'makes tables that lose their rows at each restart',
    isDynamic: true,
    unless: /^(?!(memory|heap)$)/i,
  },
  innodb_force_recovery: { harm: 'volatile', effect: 'skips parts of crash recovery', unless: /^0$/ },
  tc_heuristic_recover: { harm: 'volatile', effect: 'guesses the outcome of transactions', unless: OFF },
  innodb_data_home_dir: OFF_VOLUME,
  innodb_doublewrite_dir: OFF_VOLUME,
  innodb_log_group_home_dir: OFF_VOLUME,
  innodb_undo_directory: OFF_VOLUME,

  // spec.config cannot change the following variables (reserved-variables.ts), but SQL statements can.
  log_bin: { ...UNLOGGED, unless: /^on$/i },
  log_replica_updates: { ...UNLOGGED, harm: 'unreplayable', unless: /^(on|1)$/i },
  gtid_mode: { ...UNLOGGED, effect: 'hides writes from the archive and from new members', unless: /^on$/i },
  binlog_format: {
    harm: 'unreplayable',
    effect: 'logs statements that a replay may run with other results, and that a group refuses',
    isDynamic: true,
    unless: /^row$/i,
  },
  ...Object.fromEntries(
    Object.entries({
      group_replication_bootstrap_group: OFF,
      group_replication_start_on_boot: OFF,
      group_replication_force_members: /^$/,
      group_replication_single_primary_mode: /^on$/i,
      super_read_only: /^on$/i,
    }).map(([name, unless]): [string, UnsafeVariable] => [
      name,
      { harm: 'volatile', effect: 'can make a second member writable after a restart', unless },
    ]),
  ),
};

/**
 * Returns a variable's name before MySQL 8.0.26, with `slave` for `replica`. Later versions keep it as an
 * alias.
 */
export const oldName = (name: string): string => name.replace(/replica(?!t)/, 'slave');
export const currentName = (name: string): string => name.replace('slave', 'replica');

export const UNSAFE_NAMES: readonly string[] = Object.keys(UNSAFE);

/**
 * Looks a variable up among those that can lose writes, by its current or its old (`slave`) name. Returns
 * undefined if it is not listed. Use `isUnsafe` to check a value.
 */
export const unsafeByName = (name: string): UnsafeVariable | undefined =>
  Object.hasOwn(UNSAFE, currentName(name)) ? UNSAFE[currentName(name)] : undefined;

export function isUnsafe(name: string, value: string): boolean {
  const unsafe = unsafeByName(name);
  return unsafe !== undefined && !unsafe.unless?.test(value);
}

/**
 * The variables that can trade durability for speed, each with a pattern for its durable values as a running
 * server shows them. Other values lose nothing until a node loses power, and users choose them on purpose for
 * imports and test databases. They are therefore allowed, and reported in the status.
 */
export const DURABLE: Readonly<Record<string, RegExp>> = {
  sync_binlog: /^1$/,
  innodb_flush_log_at_trx_commit: /^1$/,
  innodb_doublewrite: /^(on|1|true|detect_and_recover)$/i,
  innodb_flush_method: /^(?!(nosync|littlesync)$)/i,
  innodb_checksum_algorithm: /^(?!.*none)/i,
  innodb_log_checksums: /^(on|1)$/i,
  innodb_log_compressed_pages: /^(on|1)$/i,
};
