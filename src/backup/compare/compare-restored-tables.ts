/**
 * The last step of a verification with spec.backup.compareRows. It runs adopt.sh to restore the copy, and
 * compares the restored tables with the checksums of the live data.
 */
import { Permanent } from '../../errors.ts';
import { prepareSession, queryGtidExecuted } from '../../mysql/checksum/prepare-session.ts';
import { listTables } from '../../mysql/sql/catalog.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';
import { type PrivateServer, withPrivateServer } from '../../private-server/control-temporary-mysqld.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import type { BackupJobContext } from '../job/context-and-shared-paths.ts';
import { readChecksums, type TableSum } from '../job/live-table-checksums-file.ts';
import { readStoppedReplay, verificationStopMessage } from '../restore/explain-stopped-replay.ts';
import { withTiming } from '../restore/measure-timing.ts';
import { parseTerminationMessage, type TerminationMessage } from '../status/termination-message.ts';
import { computeTableChecksum } from './table-checksum.ts';
import { differingTables, notCompared, type Restored, verdictOf } from './verdict.ts';

/**
 * The number of tables to checksum before the Job's temporary mysqld is restarted. Each table takes 16 kB of
 * memory that mysqld frees only when it exits.
 */
const TABLES_PER_START = 10_000;

export const compare = ({ settings, say, signal }: BackupJobContext): Promise<TerminationMessage> =>
  withPrivateServer(process.env, signal, async (server) => {
    const { exitCode, message } = await server.run('adopt.sh', { ADOPT: 'compare' });
    const stop = await readStoppedReplay({ volume: settings.volume, say });
    if (stop) throw new Permanent(verificationStopMessage(stop));
    const outcome = parseTerminationMessage(message);
    if (exitCode !== 0 || !outcome || !('verified' in outcome))
      throw new Permanent(message || `adopt.sh ended with ${exitCode}`);
    const verified = await withTiming(outcome.verified, settings.volume);
    const live = (await readChecksums(settings.volume)) ?? { why: 'no checksums were taken' };
    if ('why' in live) {
      say(`not compared: ${live.why}`);
      return notCompared(verified, live.why);
    }
    say(`comparing ${countWithNoun(live.tables.length, 'table')}`);
    const restored = await restoredChecksums(server);
    const differing = differingTables(live.tables, restored.tables);
    for (const name of differing) say(`${name} differs`);
    say(`found differences in ${countWithNoun(differing.length, 'table')}`);
    return verdictOf(verified, live, restored);
  });

async function restoredChecksums(server: PrivateServer): Promise<Restored> {
  const tables: TableSum[] = [];
  for (;;) {
    const { executed, total } = await withRunningServer(server, async (db) => {
      const names = await listTables(db);
      for (const name of names.slice(tables.length, tables.length + TABLES_PER_START))
        tables.push(await computeTableChecksum(db, name));
      return { executed: await queryGtidExecuted(db), total: names.length };
    });
    if (tables.length >= total) return { executed, tables };
  }
}

async function withRunningServer<Value>(
  server: PrivateServer,
  work: (db: Queryable) => Promise<Value>,
): Promise<Value> {
  await server.start(['max_allowed_packet = 1G']);
  const db = await server.connect();
  await prepareSession(db);
  const value = await work(db);
  db.close();
  await server.stop();
  return value;
}
