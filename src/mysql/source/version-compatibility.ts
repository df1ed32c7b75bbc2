/** Decides which MySQL versions can replicate or clone from which source versions. */
import { compareVersions } from '../dialect-for-version.ts';
import { seriesOf, stepsBetween } from '../upgrade-paths.ts';

const atLeast = (version: string, least: string): boolean => compareVersions(version, least) >= 0;

/** Returns a version without its suffix, for example `8.0.33` for `8.0.33-google`. */
export const releaseOf = (version: string): string => /^\d+(\.\d+)*/.exec(version)?.[0] ?? '';

/** True if a server of this version can be a follower's source. MySQL 5.x and MariaDB cannot. */
export const canBeSource = (version: string): boolean => !/^5\.|MariaDB/.test(version);

/**
 * True if the source is of the server's release series or of the previous one (MySQL manual, Replication
 * Compatibility).
 */
export const canReplicateFrom = (source: string, server: string): boolean =>
  atLeast(server, seriesOf(source)) && stepsBetween(source, server).length === 0;

/**
 * True if the server can clone the source. The versions must be equal, except that from 8.0.37 on the patch
 * releases of one series may differ.
 */
export const canCloneFrom = (source: string, server: string): boolean =>
  compareVersions(source, server) === 0 ||
  (seriesOf(source) === seriesOf(server) && atLeast(source, '8.0.37') && atLeast(server, '8.0.37'));

/** True if the version has the plugin mysql_native_password, even if it is disabled. */
export const knowsNativePassword = (version: string): boolean => !atLeast(version, '9.0');

/**
 * Returns the statement that shows the binary log status. It gives one row (file, position, binlog_do_db,
 * binlog_ignore_db, GTIDs), or none if the binary log is off.
 */
export const logStatusOf = (version: string): string =>
  atLeast(version, '8.2') ? 'SHOW BINARY LOG STATUS' : 'SHOW MASTER STATUS';
