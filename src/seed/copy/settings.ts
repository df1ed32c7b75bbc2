/** What the sessions of a copy set, so that no default of a server changes a value or a definition. */
import { prepareSession } from '../../mysql/checksum/query.ts';
import type { CopySession } from './session.ts';

/** Seconds for which either server waits while the other one is busy. */
const PEER_TIMEOUT = 3_600;
/** For each session that builds an index. The default of 1 MiB takes more merge passes. */
const SORT_BYTES = 8 * 2 ** 20;

export async function prepareSource(source: CopySession): Promise<void> {
  await prepareSession(source);
  await source.query(
    `SET character_set_results = binary, information_schema_stats_expiry = 0, net_write_timeout = ${PEER_TIMEOUT}`,
  );
}

/** What the creation of a stored object changes. Not strict, as the source may hold values and defaults of any mode. */
export const TARGET_DEFAULTS = `character_set_client = utf8mb4, collation_connection = utf8mb4_general_ci, time_zone = '+00:00', timestamp = DEFAULT,
  sql_mode = 'ALLOW_INVALID_DATES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION'`;

/** For the sessions that begin afterwards. */
export async function prepareTargetServer(target: CopySession): Promise<void> {
  await target.query('SET GLOBAL local_infile = ON, GLOBAL max_allowed_packet = 1073741824');
}

/** Old tables may have rows that are too wide for strict mode, and foreign keys to a part of a key. */
export async function prepareTarget(target: CopySession): Promise<void> {
  await prepareSession(target);
  // the driver would follow a change of character_set_client
  await target.query("SET session_track_system_variables = ''");
  await target.query(
    `SET ${TARGET_DEFAULTS}, character_set_results = binary, foreign_key_checks = OFF, innodb_strict_mode = OFF, explicit_defaults_for_timestamp = ON,
      net_read_timeout = ${PEER_TIMEOUT}, innodb_lock_wait_timeout = ${PEER_TIMEOUT}
      /*!80013 , sql_require_primary_key = OFF */ /*!80030 , sql_generate_invisible_primary_key = OFF */
      /*!80027 , innodb_ddl_buffer_size = ${SORT_BYTES} */ /*!80400 , restrict_fk_on_non_standard_key = OFF */`,
  );
}
