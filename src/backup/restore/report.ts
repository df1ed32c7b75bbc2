/**
 * The `backup report` step, which follows the replay. It turns what replay.sh has recorded into the Job's
 * message: the transaction at which the replay has stopped, or what it has left out.
 */
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Permanent } from '../../errors.ts';
import { shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { SHARED } from '../job/context-and-shared-paths.ts';
import { formatTerminationMessage } from '../job/format-termination-message.ts';
import { parseTerminationMessage, type TerminationMessage } from '../status/termination-message.ts';
import {
  type ReportContext,
  readShared,
  readStoppedReplay,
  restoreStopMessage,
  verificationStopMessage,
} from './explain-stopped-replay.ts';
import { withTiming } from './measure-timing.ts';
import { readPassedOver } from './passed-over.ts';
import { listTablesBriefly, parseCascades, reachedTables } from './reached-tables.ts';

/**
 * Throws Permanent if the replay has stopped. Resolves with the outcome of a verification. That of a restore
 * stays in its file, because only the last step can report a success.
 */
export async function reportReplay(
  job: ReportContext,
  isVerification: boolean,
): Promise<TerminationMessage | undefined> {
  const { volume } = job;
  const stop = await readStoppedReplay(job);
  if (stop && isVerification) throw new Permanent(verificationStopMessage(stop));
  if (stop) throw new Permanent(restoreStopMessage(stop, await readShared(volume, SHARED.skipped)));
  const outcome = parseTerminationMessage(await readShared(volume, SHARED.outcome));
  if (isVerification)
    return outcome && 'verified' in outcome
      ? { verified: await withTiming(outcome.verified, volume) }
      : outcome;
  if (outcome && 'restored' in outcome) {
    const message = outcome.restored.message + (await describeLeftOut(job));
    await writeFile(join(volume, SHARED.outcome), formatTerminationMessage({ restored: { message } }));
  }
  // A Job that runs again after the data is in place must not append the same sentences twice.
  await rm(join(volume, SHARED.replay), { recursive: true, force: true });
  return undefined;
}

async function describeLeftOut({ volume, say }: ReportContext): Promise<string> {
  const skipped = await readShared(volume, SHARED.skipped);
  const skippedTables = JSON.parse((await readShared(volume, SHARED.skippedTables)) || '[]') as TableName[];
  const passed = await readPassedOver(volume, say);
  const cascades = parseCascades(await readShared(volume, SHARED.cascades));
  const reached = reachedTables([...skippedTables, ...(passed?.tables ?? [])], cascades);
  for (const table of reached) say(`${shownTable(table)} may differ`);
  // The tables come first, because the end of a long Event is cut off.
  return (
    (reached.length > 0 ? ` These tables may differ: ${listTablesBriefly(reached)}.` : '') +
    (passed?.sentences ?? '') +
    (skipped && ` Left out ${skipped}.`)
  );
}
