/** Measures the reads during a rolling update, on volumes that read slowly. */
import { setTimeout as pause } from 'node:timers/promises';
import { slowReads } from '../e2e/support/ailments.ts';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { type AilingOptions, createGroup, membersOf, type Outcome } from './ailing-scene.ts';
import { rollOut, withData } from './large-scene.ts';

const MEGABYTES = 300;
const READ_IOPS = 100;
const WINDOW_MS = 15_000;

/** Returns the rate of reads in the slowest 15 s of a rolling update, as a share of the rate before. */
export async function warmRollout(at: E2eTest, storage: object, { tell }: AilingOptions): Promise<Outcome> {
  // Without O_DIRECT, the node's page cache would answer in place of the slow volume.
  await createGroup(at, { storage, config: { innodb_flush_method: 'O_DIRECT' } });
  const start = await withData(at, MEGABYTES, tell);
  using reads = start('read', 4);
  const rateFrom = (from: number) =>
    (1_000 * reads.times.filter((time) => time > from && time <= from + WINDOW_MS).length) / WINDOW_MS;
  await pause(WINDOW_MS);
  await using limits = new AsyncDisposableStack();
  for (const { node } of await membersOf(at)) limits.use(slowReads(node, READ_IOPS));
  await pause(WINDOW_MS);
  const began = Date.now();
  await rollOut(at, tell);
  const seconds = (Date.now() - began) / 1_000;
  // The last member gets readers only when the rolling update is over.
  await pause(2 * WINDOW_MS);
  const rates = Array.from({ length: seconds + WINDOW_MS / 1_000 }, (_, second) =>
    rateFrom(began + second * 1_000),
  );
  const [before, slowest] = [rateFrom(began - WINDOW_MS), Math.min(...rates)];
  const figures = {
    seconds,
    before,
    slowest,
    slowestAt: rates.indexOf(slowest),
    shareOfReads: slowest / before,
  };
  return { figures, missed: figures.shareOfReads >= 0.7 ? [] : ['the rolling update has slowed the reads'] };
}
