/** Runs one of the test suites that need no Kubernetes cluster. */
import { existsSync, statfsSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join, matchesGlob } from 'node:path';
import { Misused, runScriptCli, type Values, wholeNumber } from '../src/tools/script-cli-runner.ts';
import { type Duration, recordDurations, rowOf } from './plan/table.ts';
import { concurrencyOf, filesOf, SUITES } from './suites.ts';
import { scaled } from './support/eventually.ts';
import { temporaryFolder } from './support/folder.ts';
import { conclude, runFiles } from './support/run-files.ts';

/** The test suites that need no real servers. `--only` searches the files of both, whichever one is run. */
const ON_FAKES = ['unit', 'simulation'];

/**
 * Groups unit test files into shared processes, by the first pattern that each file matches. On its own, a
 * file would spend up to three seconds loading the operator and its fakes. The slowest groups come first.
 */
const TOGETHER = [
  'src/controller/reconcile.*.test.ts',
  'test/simulation/runner/scenarios.test.ts',
  '{src/controller,test/simulation/{scenarios,pairs,runner}}/**',
  'src/{backup,dev}/**',
  '**',
];

const together = (files: readonly string[]): readonly string[][] => {
  const groups = Map.groupBy(files, (file) => TOGETHER.find((pattern) => matchesGlob(file, pattern)));
  return TOGETHER.map((pattern) => groups.get(pattern)).filter((group) => group !== undefined);
};

/** A file without a recorded time counts as fairly long, because it does no harm to start a file early. */
const DEFAULT_SECONDS = 60;
/** A file of up to this many seconds may run beyond the usual number of processes while a core is idle. */
const QUICK_SECONDS = 45;

/** The timeout of a file. The longest take a quarter of an hour when they run beside each other. */
const TIMEOUT_MS = 30 * 60_000;

const TMPFS = '/dev/shm';
const MIN_TMPFS_BYTES = 10 * 2 ** 30;

/** Servers start twice as fast in a tmpfs. No test here cuts the power, so none depends on fsync. */
function preferTmpfs(): void {
  if (!existsSync(TMPFS)) return;
  const { bavail, bsize } = statfsSync(TMPFS);
  if (Math.min(bavail * bsize, totalmem() / 2) >= MIN_TMPFS_BYTES) process.env.TMPDIR ??= TMPFS;
}

/** Sets the variables that make servers start faster. An empty TEST_FEW_ZONES gives them all time zones. */
function makeServersCheap(): void {
  preferTmpfs();
  process.env.TEST_FEW_ZONES ??= 'yes';
}

/** Builds the bundles that a suite runs. Only those suites load the bundler. */
async function useBundles(suite: string, folder: string): Promise<void> {
  if (suite !== 'mysqld' && suite !== 'integration') return;
  const { usePluginBundle, useProgramBundles } = await import('./support/test-bundles.ts');
  await usePluginBundle(folder);
  if (suite === 'mysqld') await useProgramBundles(join(folder, 'bundles'));
}

/** Returns the files that an option's comma-separated names select, or undefined without the option. */
const filesCalled = (option: string, names: string | undefined, all: readonly string[]) =>
  names?.split(',').flatMap((name) => {
    const files = all.filter((file) => file.endsWith(`/${name}.test.ts`));
    if (files.length === 0) throw new Misused(`${option}: this suite has no file ${name}.test.ts`);
    return files;
  });

/** Returns the variables of each file, which move these files one series of MySQL ahead of the others. */
function onNextServer(files: readonly string[]): (file: string) => NodeJS.ProcessEnv {
  const { MYSQLD_DIR, MYSQLD_NEXT_DIR } = process.env;
  if (files.length > 0 && !MYSQLD_NEXT_DIR) throw new Misused('--on-next needs MYSQLD_NEXT_DIR');
  const next = { MYSQLD_DIR: MYSQLD_NEXT_DIR, MYSQLD_BEFORE_DIR: MYSQLD_DIR };
  return (file) => (files.includes(file) ? next : {});
}

/** Returns the pattern of the titles in a file's short form, and its environment variables. */
function shortFormOf(file: string): { pattern: string; variables: NodeJS.ProcessEnv } {
  const row = rowOf(file, true);
  if (!row) throw new Misused(`--short: test/levels.md has no short form of ${file}`);
  const pattern = row.titles.map((title) => title.replace(/[^\w ]/g, '\\$&')).join('|') || '.';
  return { pattern, variables: row.variables };
}

const helpOf = (suite: string): string => `npm run test:${suite} -- [options]

Runs ${SUITES[suite]?.join(' and ')}${suite === 'unit' ? ', except the files of test:simulation' : ''}. Fails when a tool that a test needs is missing.

  --only NAME,...    only files called NAME.test.ts
  --on-next NAME,... run these files on the server in MYSQLD_NEXT_DIR, with MYSQLD_DIR as the one before it
  --short NAME,...   of these files, run only the short form that test/levels.md names
  --name PATTERN     only tests whose name matches
  --concurrency N    processes at once (${concurrencyOf(suite)})
  --verbose          print each test with its time
  --record           write the time of each file into test/levels.md, if all pass
  --help             this text

SHARD=2/3 runs the second of every three files.`;

const OPTIONS = {
  suite: { type: 'string', default: 'unit' },
  only: { type: 'string' },
  'on-next': { type: 'string' },
  short: { type: 'string' },
  name: { type: 'string' },
  concurrency: { type: 'string' },
  verbose: { type: 'boolean', default: false },
  record: { type: 'boolean', default: false },
} as const;

async function main({
  suite,
  only,
  'on-next': onNext,
  short,
  name,
  concurrency,
  verbose,
  record,
}: Values<typeof OPTIONS>): Promise<number> {
  if (!Object.hasOwn(SUITES, suite))
    throw new Misused(`--suite is one of ${Object.keys(SUITES).join(', ')}, not ${suite}`);
  const isOnFakes = ON_FAKES.includes(suite);
  const all = isOnFakes && only !== undefined ? ON_FAKES.flatMap(filesOf) : filesOf(suite);
  const chosen = filesCalled('--only', only, all);
  const serverOf = onNextServer(filesCalled('--on-next', onNext, all) ?? []);
  const [shard = 1, shards = 1] = process.env.SHARD?.split('/').map(Number) ?? [];
  const share = (chosen ?? all).filter((_, index) => index % shards === shard - 1);
  const shortForms = new Map(filesCalled('--short', short, all)?.map((file) => [file, shortFormOf(file)]));
  const secondsOf = (file: string) => rowOf(file, shortForms.has(file))?.seconds ?? DEFAULT_SECONDS;
  // The longest files start first, so that none starts last and leaves the other processes idle.
  const files = isOnFakes ? share : share.toSorted((a, b) => secondsOf(b) - secondsOf(a));
  if (suite === 'mysqld') makeServersCheap();
  // In this folder, test/mysqld/support/template.ts shares data directories among the test processes.
  using templates = temporaryFolder();
  process.env.TEST_TEMPLATES = templates.path;
  await useBundles(suite, templates.path);
  const durations: Duration[] = [];
  const code = conclude(
    await runFiles({
      files: isOnFakes && name === undefined ? together(files) : files,
      concurrency: wholeNumber('concurrency', concurrency ?? `${concurrencyOf(suite)}`),
      isShort: (file) => suite === 'mysqld' && concurrency === undefined && secondsOf(file) <= QUICK_SECONDS,
      patternOf: (file) => name ?? shortForms.get(file)?.pattern,
      timeout: scaled(TIMEOUT_MS),
      isVerbose: verbose,
      variablesOf: (file) => ({ ...serverOf(file), ...shortForms.get(file)?.variables }),
      onFileEnd: (file, milliseconds) => {
        durations.push({ file, isShort: shortForms.has(file), seconds: Math.ceil(milliseconds / 1_000) });
      },
    }),
  );
  if (record && name === undefined && code === 0) recordDurations(durations);
  if (suite === 'unit' && !process.send)
    console.log(
      'Left out: most of the simulation, integration tests, benchmarks, real servers and the cluster (npm run help)',
    );
  return code;
}

await runScriptCli({ help: ({ suite }) => helpOf(suite), options: OPTIONS, main });
