/**
 * Loads this image's time zones on another member, and turns on log_bin_trust_function_creators there.
 *
 * Legacy (pods of 78f6dde): Members of that release do not load time zones or trust function creators by
 * themselves, so a newer member's agent logs in to them and runs the SQL.
 */
import { IS_PRIMARY } from '../../../mysql/group/keep-primary-read-only.ts';
import { lockTimeoutFor } from '../../../mysql/sql/lock-timeouts.ts';
import { getLock } from '../../../mysql/sql/named-lock.ts';
import type { Sql } from '../../../mysql/sql/queryable.ts';
import { inSession } from '../../../mysql/sql/session.ts';
import type { PeersPort } from '../../tasks/legacy/sync-time-zones-and-function-trust.ts';
import type { Peer } from '../../tasks/peer-type.ts';
import { HAS_ZONES } from '../check-time-zones-loaded.ts';
import { peerLogin, readPeers } from '../peer-login.ts';
import { onlyIf } from '../run-statement-if.ts';
import type { PodContext } from '../shared-dependencies.ts';

/** The timeout of a login or a quick statement. */
const TIMEOUT_MS = 10_000;
/** The timeout of a statement that may wait for a lock. */
const LOCK_TIMEOUT_MS = 90_000;
/**
 * The size of each batch of time zone statements. All zones take 1.6 MB, and a single string of that size
 * would grow the heap permanently.
 */
const BATCH_BYTES = 32 * 1024;

const ZONES_LOCK = "'mysql_operator.time_zones'";
const TRUSTS = '@@global.log_bin_trust_function_creators';
const onSecondary = (statement: string): string => onlyIf(`NOT ${IS_PRIMARY}`, statement);
const RESTORE_READ_ONLY = `SET ${lockTimeoutFor('restoreReadOnly')}; ${onSecondary('SET GLOBAL super_read_only = ON')}`;

/**
 * Splits SQL into batches of whole statements, of about `size` bytes each. Every statement must end at a line
 * break.
 */
export function* batchesOf(statements: Buffer, size: number): Generator<string> {
  for (let start = 0; start < statements.length;) {
    const found = statements.indexOf(';\n', start + size);
    const end = found < 0 ? statements.length : found + 2;
    yield statements.toString('utf8', start, end);
    start = end;
  }
}

export function peersPort({ server, tools, folders }: PodContext): PeersPort {
  const on = <Value>(peer: Peer, signal: AbortSignal, work: (sql: Sql) => Promise<Value>): Promise<Value> =>
    inSession({ ...peerLogin(folders, peer), timeout: TIMEOUT_MS, signal }, work);
  return {
    isSupported: () => server.dialect.showPair !== undefined,
    group: (signal) =>
      server.inSession(signal, async (sql) => ({
        trustsFunctions: (await sql.value(`SELECT ${TRUSTS}`)) === '1',
        peers: await readPeers(sql),
      })),
    async inspect(peer, signal) {
      const [row] = await on(peer, signal, (sql) =>
        sql.rows(`SELECT ${TRUSTS} AS trusts, ${HAS_ZONES} AS zones`),
      );
      return { trustsFunctions: row?.trusts === '1', hasZones: row?.zones === '1' };
    },
    async trustFunctions(peer, signal) {
      await on(peer, signal, (sql) => sql.results(`SET ${TRUSTS} = ON`));
    },
    async loadZones(peer, signal) {
      const { exitCode, output } = await tools.run('zones', { tool: 'zones' }, signal);
      if (exitCode !== 0) return false;
      await on(peer, signal, async (sql) => {
        // Take a lock, because the agents of other members may load the zones into this peer at the same
        // time.
        await sql.results(`SET wait_timeout = 30; DO ${getLock(ZONES_LOCK, 60)}`, LOCK_TIMEOUT_MS);
        await sql.results(onSecondary('SET GLOBAL super_read_only = OFF'), LOCK_TIMEOUT_MS);
        for (const batch of batchesOf(output, BATCH_BYTES)) await sql.results(batch, LOCK_TIMEOUT_MS);
        await sql.results(RESTORE_READ_ONLY, LOCK_TIMEOUT_MS);
      });
      return true;
    },
    async protect(peer, signal) {
      await on(peer, signal, (sql) => sql.results(RESTORE_READ_ONLY, LOCK_TIMEOUT_MS));
    },
  };
}
