/** A thread that lists the scenarios and runs a sample of them. Both need the same undisturbed runs. */
import { parentPort, workerData } from 'node:worker_threads';
import { KINDS } from '../scenarios/kinds.ts';
import { WORKLOADS } from '../scenarios/workloads.ts';
import { drawnByKind } from './sample.ts';
import { type Result, run, scenariosOf, sequences } from './scenario.ts';

export interface Sampled {
  /** How many scenarios there were to draw from. */
  readonly total: number;
  readonly results: readonly Result[];
}

const all = [
  ...(await scenariosOf({ workloads: WORKLOADS, kinds: KINDS, combined: 100, seed: 1 })),
  ...sequences(1_000, 1),
];
const results: Result[] = [];
for (const id of drawnByKind(all, workerData)) results.push(await run(id));
parentPort?.postMessage({ total: all.length, results } satisfies Sampled);
