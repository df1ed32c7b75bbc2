/**
 * Defines the gate: the steps that every commit must pass after `npm test`. It runs each test that is not
 * excluded, on one MySQL version.
 */
import { basename } from 'node:path';
import { clusterFilesOf, shortNamesIn } from './e2e/files.ts';
import VERSIONS from './env/versions.json' with { type: 'json' };
import { EXCLUDED_FAULTS, isGated } from './gate-exclusions.ts';
import { onImage, only, onServer, type Parts, type Server, type Step } from './steps.ts';
import { filesOf } from './suites.ts';

/** The real-server test files that the per-commit CI run uses MySQL 9.7 for. All others run on 8.4. */
export const ON_9_7 = [
  'test/mysqld/accounts/accounts.test.ts',
  'test/mysqld/accounts/locks.test.ts',
  'test/mysqld/accounts/tenants-full.test.ts',
  'test/mysqld/accounts/tenants-guards.test.ts',
  'test/mysqld/accounts/tenants-history.test.ts',
  'test/mysqld/accounts/tenants.test.ts',
  'test/mysqld/accounts/true-status.test.ts',
  'test/mysqld/accounts/users.test.ts',
  'test/mysqld/accounts/waits.test.ts',
  'test/mysqld/agent/binlog-purge.test.ts',
  'test/mysqld/agent/events.test.ts',
  'test/mysqld/agent/unlogged.test.ts',
  'test/mysqld/agent/writable.test.ts',
  'test/mysqld/backup/backup.test.ts',
  'test/mysqld/backup/failed-transactions.test.ts',
  'test/mysqld/backup/full-text.test.ts',
  'test/mysqld/backup/jobs.test.ts',
  'test/mysqld/backup/lost-cluster.test.ts',
  'test/mysqld/backup/objects.test.ts',
  'test/mysqld/backup/replay.test.ts',
  'test/mysqld/backup/restore-after-failovers.test.ts',
  'test/mysqld/backup/unsafe.test.ts',
  'test/mysqld/config/config.test.ts',
  'test/mysqld/config/defaults.test.ts',
  'test/mysqld/config/options-review.test.ts',
  'test/mysqld/config/settings.test.ts',
  'test/mysqld/group/healing.test.ts',
  'test/mysqld/group/planned.test.ts',
  'test/mysqld/group/sessions.test.ts',
  'test/mysqld/plugin/query-logs.test.ts',
  'test/mysqld/pooler/differential.test.ts',
  'test/mysqld/pooler/pooler-pool.test.ts',
  'test/mysqld/pooler/pooler-setup.test.ts',
  'test/mysqld/pooler/pooler-switchover.test.ts',
  'test/mysqld/routine/non-interference.test.ts',
  'test/mysqld/rows/same-rows.test.ts',
  'test/mysqld/source/source.test.ts',
  'test/mysqld/upgrade/components.test.ts',
  'test/mysqld/upgrade/foreign-keys.test.ts',
  'test/mysqld/upgrade/own-scripts.test.ts',
];

/** The integration tests without real-time deadlines, which can run at low priority beside other tests. */
export const UNTIMED = [
  'test/gitops/health.test.ts',
  'test/integration/agent-memory.test.ts',
  'test/integration/alerts.test.ts',
  'test/integration/help.test.ts',
  'test/integration/release.test.ts',
  'test/integration/shellcheck.test.ts',
  'test/integration/store-heap.test.ts',
];

/** The tests of test/e2e/faults that the per-commit CI run uses MySQL 9.7 for. All others run on 8.4. */
const FAULTS_ON_9_7 = ['kill-primary', 'kill-all'];
/** These tests of test/e2e/faults run last and in this order, from the least to the most disruptive. */
const LAST_FAULTS = ['token', 'tenant', 'velero', 'burst', 'node-power'];

type Filter = (file: string) => boolean;

export function gate(parts: Parts, includes: Filter = isGated): readonly Step[] {
  return [
    ...localSteps(parts.servers, includes),
    // Mutation testing runs at a low priority, so its timeouts are longer. Otherwise a test that merely timed
    // out would count as having caught the injected bug.
    { script: 'mutants', args: ['--sample'], env: { TEST_TIMEOUT_FACTOR: '5' } },
    ...clusterSteps(parts, includes),
  ];
}

/**
 * Returns the CI steps that need no Kubernetes cluster, limited to the test files that `includes` accepts.
 * Each real-server file runs on one MySQL version.
 */
export function localSteps(servers: readonly Server[], includes: Filter): readonly Step[] {
  const included = (suite: string) => filesOf(suite).filter(includes);
  const integration = Object.groupBy(included('integration'), (file) =>
    UNTIMED.includes(file) ? 'untimed' : 'timed',
  );
  const mysqld = Object.groupBy(included('mysqld'), (file) => (ON_9_7.includes(file) ? '9.7' : '8.4'));
  const simulation: Step = { script: 'test:simulation' };
  return [
    ...limitedTo(integration.timed, { script: 'test:integration', needs: 'cpu' }),
    ...limitedTo(integration.untimed, { script: 'test:integration' }),
    ...(filesOf('simulation').every(includes) ? [simulation] : limitedTo(included('simulation'), simulation)),
    ...(['tools', 'apps', 'register'] as const).flatMap((suite) =>
      limitedTo(included(suite), onSeries(servers, ['8.4'], `test:${suite}`)),
    ),
    ...limitedTo(mysqld['8.4'], onSeries(servers, ['8.4', '8.0'], 'test:mysqld')),
    ...limitedTo(mysqld['9.7'], onSeries(servers, ['9.7', '8.4'], 'test:mysqld')),
  ];
}

/**
 * Joins the gate's two steps of real-server tests into one, so that no core idles while the last files on 8.4
 * end. If only one of them is here or can run, the steps stay as they are.
 */
export function inOneQueue(steps: readonly Step[]): readonly Step[] {
  const [older, newer] = steps.filter(({ script, missing }) => script === 'test:mysqld' && !missing?.length);
  if (!older || !newer) return steps;
  const namesOf = ({ args = [] }: Step) => args.join().replace(only(), '');
  const joined: Step = {
    ...older,
    on: `${older.on} and ${newer.on}`,
    args: [only(namesOf(older), namesOf(newer)), `--on-next=${namesOf(newer)}`],
    env: { ...older.env, MYSQLD_NEXT_DIR: newer.env?.MYSQLD_DIR },
  };
  return steps.filter((step) => step !== newer).map((step) => (step === older ? joined : step));
}

function clusterSteps(parts: Parts, includes: Filter): readonly Step[] {
  const included = (suite: string) =>
    clusterFilesOf(suite, '*').filter((file) => file.startsWith('test/e2e/') && includes(file));
  const faults = [...new Set(included('mysql').flatMap(shortNamesIn))]
    .filter((name) => !(name in EXCLUDED_FAULTS || FAULTS_ON_9_7.includes(name)))
    .sort((a, b) => LAST_FAULTS.indexOf(a) - LAST_FAULTS.indexOf(b));
  return [
    ...(['upgrade', 'cluster', 'monitoring'] as const).flatMap((suite) =>
      limitedTo(included(suite), onImageOf(parts, '8.4', `test:${suite}`, '--keep')),
    ),
    onImageOf(parts, '9', 'test:mysql', '--keep', only(...FAULTS_ON_9_7)),
    // Do not wait for the previous step's pods to terminate, because the contract tests use only the API
    // server.
    onImageOf(parts, '8.4', 'test:mysql', '--keep', '--no-wait', only(...faults)),
    onImageOf(parts, '8.4', 'test:cluster', '--keep', '--no-wait', only('contract')),
  ];
}

/** Limits a step to these files. Returns no step if there are none. */
function limitedTo(files: readonly string[] | undefined, step: Step): readonly Step[] {
  const names = new Set(files?.map((file) => basename(file, '.test.ts')));
  return names.size > 0 ? [{ ...step, args: [...(step.args ?? []), only(...names)] }] : [];
}

type Series = keyof typeof VERSIONS;

/**
 * Returns a CI step that runs on real servers. `series` has the MySQL series to test, and optionally the
 * older one that its tests migrate from. No other installed series is substituted, except any 9.x for 9.7.
 */
function onSeries(
  servers: readonly Server[],
  series: readonly [Series, Series?],
  script: Step['script'],
): Step {
  const serverOf = (wanted: Series) =>
    servers.findLast(({ version }) => version.startsWith(wanted === '9.7' ? '9.' : `${wanted}.`));
  const wanted = series.filter((one) => one !== undefined);
  const [tested = { version: VERSIONS[series[0]], folder: '' }, before] = wanted.map(serverOf);
  const missing = wanted
    .filter((one) => !serverOf(one))
    .map((one) => `MySQL ${VERSIONS[one]} (test/env/mysql.sh ${one})`);
  return { ...onServer(tested, before, script), missing };
}

/** Returns a cluster step on the MySQL image whose tag names this series. No other image is used instead. */
function onImageOf(parts: Parts, series: string, script: Step['script'], ...args: string[]): Step {
  const image = parts.images.findLast((one) =>
    `${one.replace(/@.*/, '').replace(/.*:/, '').replace('-', '.')}.`.startsWith(`${series}.`),
  );
  const step = onImage(parts, image ?? `mysql:${series}`, script, ...args);
  return image
    ? step
    : { ...step, missing: [...(step.missing ?? []), `an image with the tag ${series} (--mysql-images)`] };
}
