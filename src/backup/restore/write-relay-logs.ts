/**
 * Writes the archived binary log to the volume as relay logs. replay.sh then makes the Job's temporary mysqld
 * a replica, which applies the events with several threads instead of as SQL text over one connection.
 */
import { mkdir, open, statfs, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { filterTransactions } from '../../mysql/binlog/filter-transactions.ts';
import { mayHaveStatement } from '../../mysql/binlog/gtid-event.ts';
import { GtidSetBuilder } from '../../mysql/binlog/gtid-set-builder.ts';
import { StatementBarriers } from '../../mysql/binlog/statement-barriers.ts';
import type { UnsafeTransaction } from '../../mysql/binlog/unsafe-to-replay.ts';
import { formatGtidSet, parseGtidSet, sameGtids } from '../../mysql/gtid.ts';
import { CandidateFinder } from '../../mysql/joined-deletes/find-candidates.ts';
import { SHARED } from '../job/context-and-shared-paths.ts';
import type { Progress } from '../job/log-transfer-progress.ts';
import { DirtyFiles } from '../repository/dirty-files.ts';
import { removeFolder } from '../repository/list-files-to-back-up.ts';
import type { ArchiveReader } from './binlog-archive-reader.ts';
import { mayBackupExceedCutoff, Selection } from './cutoff.ts';
import type { RestorePlan } from './plan.ts';
import { tooLate } from './recovery-target-errors.ts';
import { Unusable } from './unusable-error.ts';
import { RewrittenTransactions } from './write-rewritten.ts';

/**
 * Writes the plan's transactions to the volume as relay logs, with the files that replay.sh needs if one of
 * them fails. Resolves with the selected transactions. Throws Unusable if a segment is damaged, or if the
 * backup turns out to contain transactions past the cutoff.
 */
export async function writeRelayLogs(
  { backup, segments, cutoff, only }: RestorePlan,
  log: ArchiveReader,
  volume: string,
  progress: Progress,
  onUnsafe: (unsafe: UnsafeTransaction) => void,
): Promise<Selection> {
  const selection = new Selection(parseGtidSet(backup.gtidExecuted), cutoff, only);
  const statements = new GtidSetBuilder();
  const barriers = new StatementBarriers();
  const dirty = new DirtyFiles();
  const [folder, replay] = [join(volume, SHARED.log), join(volume, SHARED.replay)];
  await removeFolder(replay);
  for (const path of [folder, replay]) await mkdir(path, { mode: 0o750 });
  const { bavail, bsize } = await statfs(volume);
  const spare = segments.reduce((room, { rawBytes }) => room - rawBytes, bavail * bsize - backup.dataBytes);
  // Leave half of the spare room to the data, which grows during the replay.
  const rewritten = new RewrittenTransactions(replay, spare / 2);
  for (const [place, segment] of segments.entries()) {
    const seen = new GtidSetBuilder();
    const stored = log.read(segment, (chunks) => progress.through(chunks));
    const wanted = filterTransactions(
      stored,
      (transaction, first, position) => {
        seen.add(transaction.source, transaction.number);
        const isTaken = selection.takes(transaction);
        if (isTaken && mayHaveStatement(first)) statements.add(transaction.source, transaction.number);
        if (isTaken) barriers.see(first, position);
        return isTaken;
      },
      onUnsafe,
    );
    const name = `relay-restore.${String(place + 1).padStart(6, '0')}`;
    const path = join(folder, name);
    const file = await open(path, 'w', 0o640);
    const candidates = new CandidateFinder();
    await pipeline(dirty.through(path, candidates.through(wanted)), file.createWriteStream());
    if (!sameGtids(seen.set, parseGtidSet(segment.added)))
      throw new Unusable(
        segment.name,
        `binlog segment ${segment.name} is damaged: it has other transactions than its index says`,
      );
    if (selection.isBaseLate && mayBackupExceedCutoff(backup.time, cutoff)) throw tooLate(cutoff, backup);
    await barriers.writeTo(path);
    await rewritten.add(path, candidates.found);
  }
  // Save the GTIDs of the transactions that may contain SQL statements, such as DDL. If replay.sh has to
  // filter out non-InnoDB tables, it stops at these transactions, because only they can change a table's
  // engine.
  await writeFile(join(dirname(folder), 'statements'), formatGtidSet(statements.set));
  return selection;
}
