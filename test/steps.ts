/** Turns rows of test/levels.md into steps: runs of an npm script, each on one MySQL version. */
import { basename } from 'node:path';
import project from '../package.json' with { type: 'json' };
import { clusterFilesOf, FOLDERS, shortNamesIn } from './e2e/files.ts';
import VERSIONS from './env/versions.json' with { type: 'json' };
import { isFile, isShortForm, type Row } from './plan/table.ts';
import { concurrencyOf, filesOf, SUITES } from './suites.ts';

export interface Step {
  readonly script: keyof typeof project.scripts;
  /** The MySQL version or image on which the step runs. */
  readonly on?: string;
  /** What the step needs. `cpu` means that it has real-time deadlines, so other work must not starve it. */
  readonly needs?: 'cpu' | 'server' | 'cluster';
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** The tools or servers that the step needs and this machine lacks. */
  readonly missing?: readonly string[];
}

export interface Server {
  readonly version: string;
  /** The folder that contains this server's mysqld. */
  readonly folder: string;
}

export interface Parts {
  /** The available servers and images, each sorted from oldest to newest. */
  readonly servers: readonly Server[];
  readonly images: readonly string[];
  /** The options for the suites that run on a cluster, or undefined if there is no cluster. */
  readonly cluster: readonly string[] | undefined;
}

type Run = 'gate' | 'full';

/** The series from which the real-server tests of each series migrate. */
const SERIES_BEFORE: Readonly<Record<string, string>> = { '8.4': '8.0', '9.7': '8.4' };

/** The test files of each npm script. The contract tests belong to their suites without a cluster. */
const FILES: ReadonlyMap<string, readonly string[]> = new Map([
  ...Object.keys(SUITES).map((suite) => [`test:${suite}`, filesOf(suite)] as const),
  ...Object.keys(FOLDERS).map(
    (suite) => [`test:${suite}`, clusterFilesOf(suite, '*').filter((one) => one.includes('/e2e/'))] as const,
  ),
]);

const isScript = (name: string | undefined): name is Step['script'] =>
  name !== undefined && Object.hasOwn(project.scripts, name);

export function scriptOf(row: Row): Step['script'] {
  const name = isFile(row)
    ? [...FILES].find(([, files]) => files.includes(row.test))?.[0]
    : row.test.split(' ')[0];
  if (!isScript(name)) throw new Error(`test/levels.md: ${row.test} is no test file and no npm script`);
  return name;
}

export const needsCluster = (row: Row): boolean => scriptOf(row).replace('test:', '') in FOLDERS;

/** Returns the seconds that these rows add to a run on two cores, where the files of a suite overlap. */
export const secondsFor = (rows: readonly Row[]): number =>
  rows.reduce((sum, row) => {
    const atOnce = isFile(row) && !needsCluster(row) ? concurrencyOf(scriptOf(row).replace('test:', '')) : 1;
    return sum + (row.seconds ?? 0) / atOnce;
  }, 0);

/** Names a step. An abridged name cuts a long list of files, which would change with every new test. */
export function nameOf({ script, on, args = [] }: Step, form?: 'abridged'): string {
  const shown = args.filter((arg) => /^--(from|only|short|sample)/.test(arg));
  const name = [script, on, ...shown].filter(Boolean).join(' ');
  return form ? name.replace(/(=[^, ]+)(,[^, ]+){6,}/g, '$1,…') : name;
}

/**
 * Returns the steps that run these rows, in their order. The gate runs each row on its first MySQL version,
 * and the full run on all.
 */
export function stepsFor(rows: readonly Row[], parts: Parts, run: Run): readonly Step[] {
  const runs = rows.flatMap((row) => {
    const all = row.versions.length > 0 ? row.versions : [undefined];
    return all.slice(0, run === 'gate' ? 1 : undefined).map((series) => ({ row, series }));
  });
  const groups = Map.groupBy(runs, ({ row, series }) =>
    [isFile(row) ? scriptOf(row) : row.test, series, row.from, row.isUntimed].join(),
  );
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (!first) return [];
    const { row, series } = first;
    const step = { script: scriptOf(row), args: argsFor(row, group) };
    if (series) return (needsCluster(row) ? onImage : onServer)(step, series, parts, run);
    // Untimed mutants run at a low priority, so their timeouts are longer. Otherwise a test that merely timed
    // out would count as having caught the injected bug.
    if (step.script === 'mutants' && row.isUntimed) return { ...step, env: { TEST_TIMEOUT_FACTOR: '5' } };
    return row.isUntimed || step.script === 'test:simulation' ? step : { ...step, needs: 'cpu' };
  });
}

function argsFor(first: Row, group: readonly { row: Row }[]): readonly string[] {
  if (!isFile(first)) return first.test.split(' ').slice(1);
  const script = scriptOf(first);
  const rows = group.map(({ row }) => row);
  const short = rows.filter(isShortForm);
  const from = first.from ? [`--from=${first.from}`] : [];
  if (short.length === 0 && rows.length === FILES.get(script)?.length) return from;
  const option = (name: string, values: readonly string[]) =>
    values.length > 0 ? [`--${name}=${[...new Set(values)].join()}`] : [];
  const nameOfFile = ({ test }: Row) => basename(test, '.test.ts');
  if (script !== 'test:mysql')
    return [...from, ...option('only', rows.map(nameOfFile)), ...option('short', short.map(nameOfFile))];
  const titles = rows.flatMap((row) => (isShortForm(row) ? row.titles : shortNamesIn(row.test)));
  return option('only', titles);
}

/** Puts a step on the server of this series. No other series is substituted, except any 9.x for 9.7. */
function onServer(step: Step, series: string, { servers }: Parts, run: Run): Step {
  const serverOf = (wanted: string) =>
    servers.findLast(({ version }) => version.startsWith(wanted === '9.7' ? '9.' : `${wanted}.`));
  const pinned = (wanted: string) => new Map(Object.entries(VERSIONS)).get(wanted) ?? wanted;
  const wanted = [series, SERIES_BEFORE[series]].filter((one) => one !== undefined);
  const [tested, before] = wanted.map(serverOf);
  // A full run goes on without the earlier series. The tests that migrate from it then report it as missing.
  const required = run === 'gate' ? wanted : [series];
  return {
    ...step,
    on: tested?.version ?? pinned(series),
    needs: 'server',
    env: { MYSQLD_DIR: tested?.folder, MYSQLD_BEFORE_DIR: before?.folder },
    missing: required.flatMap((one) =>
      serverOf(one) ? [] : `MySQL ${pinned(one)} (test/env/mysql.sh ${one})`,
    ),
  };
}

/**
 * Puts a step on the image whose tag names this series, where any 9.x counts as 9.7. A full run also takes
 * images with other tags: the first of them for 8.4, and the last for 9.7.
 */
function onImage(step: Step, series: string, { images, cluster }: Parts, run: Run): Step {
  const seriesOf = (image: string) => /:(8\.4|9)(?![^.@-])/.exec(image)?.[1]?.replace('9', '9.7');
  const others = run === 'full' ? images.filter((one) => !seriesOf(one)) : [];
  const found = images.findLast((one) => seriesOf(one) === series) ?? others.at(series === '8.4' ? 0 : -1);
  const image = found ?? `mysql:${series}`;
  const next = images[images.indexOf(image) + 1] ?? image;
  return {
    ...step,
    on: image,
    needs: 'cluster',
    args: [...(cluster ?? []), `--mysql-image=${image}`, `--next-mysql-image=${next}`, ...(step.args ?? [])],
    missing: [
      ...(cluster ? [] : ['a cluster (test/env/kind.sh, --kubeconfig)']),
      ...(found ? [] : [`an image with the tag ${series} (--mysql-images)`]),
    ],
  };
}

/**
 * Joins the steps of the real-server tests on 8.4 and on 9.7, so that no core idles while the last files of
 * the first one end. If only one of them is here or can run, the steps stay as they are.
 */
export function inOneQueue(steps: readonly Step[]): readonly Step[] {
  const runnable = steps.filter(({ script, missing }) => script === 'test:mysqld' && !missing?.length);
  const [older, newer] = ['8.4.', '9.'].map((series) => runnable.find(({ on }) => on?.startsWith(series)));
  if (!older || !newer) return steps;
  const namesIn = (option: string, ...of: readonly Step[]) =>
    of.flatMap(({ args = [] }) => args.find((arg) => arg.startsWith(option))?.slice(option.length) ?? []);
  const short = namesIn('--short=', older, newer);
  const joined: Step = {
    ...older,
    on: `${older.on} and ${newer.on}`,
    args: [
      `--only=${namesIn('--only=', older, newer)}`,
      `--on-next=${namesIn('--only=', newer)}`,
      ...(short.length > 0 ? [`--short=${short}`] : []),
    ],
    env: { ...older.env, MYSQLD_NEXT_DIR: newer.env?.MYSQLD_DIR },
  };
  return steps.filter((step) => step !== newer).map((step) => (step === older ? joined : step));
}

/** Returns every `count`th step, starting with step number `index`, counted from 1. */
export const shardOf = (steps: readonly Step[], index: number, count: number): readonly Step[] =>
  steps.filter((_, at) => at % count === index - 1);
