/**
 * Settings that can lose acknowledged writes, and those that only trade durability for speed. test/mysqld/config/options-review.test.ts holds both lists
 * against the options of real servers.
 */

/**
 * - `unlogged`: writes bypass the binary log, so other members and restores lack them.
 * - `unreplayable`: the members stay alike, but a restore may not reproduce the writes.
 * - `skipped`: a member may drop or change what it replicates.
 * - `volatile`: the server's own data are at risk.
 */
export type Harm = 'unlogged' | 'unreplayable' | 'skipped' | 'volatile';

export interface Unsafe {
  readonly harm: Harm;
  /** What it does, after its name. */
  readonly effect: string;
  /** SET GLOBAL can undo it. */
  readonly isDynamic?: true;
  /**
   * The harmless values; without it, there are none. Harmful ones cannot be listed: mysqld also takes the number of a value, and its first letters.
   */
  readonly unless?: RegExp;
}

const OFF = /^(off|false|no|0)$/i;
const NO_LOG_SWITCH = /^(?!.*sql_log_bin)/is;
/** Relative to the data directory, or below the volume's mount. */
const ON_VOLUME = /^(?!.*\.\.)(?!\/(?!var\/lib\/mysql(\/|$)))/;

const UNLOGGED = { harm: 'unlogged', effect: 'keeps writes out of the binary log' } as const;
const FILTER = { harm: 'skipped', effect: 'drops or redirects the writes of a replication channel' } as const;
const OFF_VOLUME = {
  harm: 'volatile',
  effect: 'puts files of InnoDB outside the volume',
  unless: ON_VOLUME,
} as const;

const UNSAFE: Readonly<Record<string, Unsafe>> = {
  binlog_do_db: UNLOGGED,
  binlog_ignore_db: UNLOGGED,
  init_connect: { ...UNLOGGED, isDynamic: true, unless: NO_LOG_SWITCH },
  init_replica: { ...UNLOGGED, isDynamic: true, unless: NO_LOG_SWITCH },
  // the memcached plugin of 8.0 logs nothing by default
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

  // spec.config cannot change these (reserved.ts), but SQL can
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
    }).map(([name, unless]): [string, Unsafe] => [
      name,
      { harm: 'volatile', effect: 'can make a second member writable after a restart', unless },
    ]),
  ),
};

/** Before 8.0.26, and as an alias since. */
export const oldName = (name: string): string => name.replace(/replica(?!t)/, 'slave');
export const currentName = (name: string): string => name.replace('slave', 'replica');

export const UNSAFE_NAMES: readonly string[] = Object.keys(UNSAFE);

/** Whatever its value is. */
export const unsafeByName = (name: string): Unsafe | undefined =>
  Object.hasOwn(UNSAFE, currentName(name)) ? UNSAFE[currentName(name)] : undefined;

export function isUnsafe(name: string, value: string): boolean {
  const unsafe = unsafeByName(name);
  return unsafe !== undefined && !unsafe.unless?.test(value);
}

/**
 * Each with its durable values. They cost nothing until a node loses power, and people choose them on purpose for imports and for test databases.
 * So they are allowed, and named in the status. The values are as a running server shows them.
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
