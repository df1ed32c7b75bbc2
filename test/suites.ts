/** Lists the test files of each suite that needs no Kubernetes cluster. */
import { globSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '..');

export const SUITES: Readonly<Record<string, readonly string[]>> = {
  unit: ['test/{simulation,contract,repo,support,workload,bench/pairs}/**/*.test.ts', 'src/**/*.test.ts'],
  // These tests use only fakes, but take too long for `npm test`.
  simulation: [
    'test/simulation/runner/scenarios.test.ts',
    'test/simulation/pairs/*.test.ts',
    'src/controller/reconcile.*.test.ts',
    'src/controller/{decide/invariants,tenants/tenants}.test.ts',
    'src/backup/{archiver/random-faults,archiver/run,job/commands,repository/limits,restore/point-in-time}.test.ts',
  ],
  integration: ['test/{integration,gitops}/**/*.test.ts'],
  mysqld: ['test/mysqld/*/*.test.ts'],
  apps: ['test/apps/*.test.ts'],
  register: ['test/linearizability/*.test.ts'],
  tools: ['test/bench/*.test.ts'],
};

/** Returns a suite's files relative to the root, or none for an unknown suite. No file is in two suites. */
export function filesOf(suite: string): readonly string[] {
  const taken = new Set(suite === 'unit' ? filesOf('simulation') : []);
  return (SUITES[suite] ?? [])
    .flatMap((pattern) => globSync(pattern, { cwd: ROOT }).sort())
    .filter((file) => !taken.has(file));
}

/**
 * These suites run more processes than there are cores, because unit tests often wait for sockets and timers,
 * and real servers for elections and joins.
 */
const CONCURRENCY: Readonly<Record<string, number>> = { unit: 3, mysqld: 5 };

/** Returns how many test processes of a suite it takes to keep two cores busy. */
export const concurrencyOf = (suite: string): number => CONCURRENCY[suite] ?? 2;
