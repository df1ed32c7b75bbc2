/** Runs many scenarios on several threads. */

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Sampled } from './sample-worker.ts';
import type { Result } from './scenario.ts';

/** Scenarios handed to a thread at once. */
const BATCH = 20;

/** MiB. Most objects of a scenario are garbage at its end. A large young generation saves V8 from moving them: a sixth of the time. */
const YOUNG = 64;

/** Runs a sample in a thread. In its own thread, node:test tracks every promise: an eighth of the time. */
export async function runSample(size: number): Promise<Sampled> {
  await using worker = new Worker(new URL('./sample-worker.ts', import.meta.url), {
    workerData: size,
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG },
  });
  const [sampled] = await once(worker, 'message');
  return sampled;
}

/** Rejects when a thread breaks. `reported` is called with each result as it comes. */
export async function runAll(
  ids: readonly string[],
  threads: number,
  reported: (result: Result) => void,
): Promise<void> {
  const waiting = [...ids];
  const work = Array.from({ length: Math.min(threads, ids.length) }, async () => {
    const worker = new Worker(new URL('./worker.ts', import.meta.url), {
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG },
    });
    try {
      await new Promise<void>((resolve, reject) => {
        const next = () => {
          const batch = waiting.splice(0, BATCH);
          if (batch.length === 0) resolve();
          else worker.postMessage(batch);
        };
        worker.on('message', (message: Result | 'more') => {
          if (message === 'more') next();
          else reported(message);
        });
        worker.on('error', reject);
        worker.on('exit', () => reject(new Error('a thread ended by itself')));
        next();
      });
    } finally {
      await worker.terminate();
    }
  });
  await Promise.all(work);
}
