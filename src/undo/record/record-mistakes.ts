/** Replays the mistakes on the restored copy, and records what each changes. */
import { type ForeignKey, readForeignKeys } from '../base/table-shape.ts';
import { DDL_RECORDERS } from './record-ddl.ts';
import { type Completion, recordRowChanges } from './record-rows.ts';
import type { Recording } from './recording.ts';
import { type RelayLogs, Replay } from './replay-in-steps.ts';

/** Each stretch of mistakes is recorded by itself, or the good transactions between them would be too. */
export async function recordMistakes(recording: Recording, logs: RelayLogs): Promise<void> {
  const { db, say } = recording.workspace;
  const replay = new Replay(db, logs);
  let foreignKeys: readonly ForeignKey[] | undefined;
  for (const [index, stretch] of logs.stretches.entries()) {
    const { mistake } = stretch;
    let completions: Completion[] = [];
    const step = { step: index, time: mistake?.time ?? '' };
    if (mistake) say(`replaying the mistake ${mistake.gtid}, to see what it has changed`);
    if (mistake?.kind === 'rows') {
      foreignKeys ??= await readForeignKeys(db);
      completions = await recordRowChanges(recording, step, foreignKeys, replay.rowEventsOf(stretch));
    } else if (mistake && mistake.kind !== 'rename')
      completions = await DDL_RECORDERS[mistake.kind](recording, step, mistake.tables);
    await replay.apply(stretch);
    if (stretch.mayHaveDdl) foreignKeys = undefined;
    for (const complete of completions) await complete();
  }
}
