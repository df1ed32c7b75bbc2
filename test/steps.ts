/** Defines the steps that `npm run test:all` runs. */
import type project from '../package.json';
import { FIRST_RELEASE_OF } from './support/release.ts';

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

export const only = (...names: readonly string[]): string => `--only=${names.join(',')}`;

export const nameOf = ({ script, on, args = [] }: Step): string =>
  [script, on, ...args.filter((arg) => /^--(from|only|sample)/.test(arg))].filter(Boolean).join(' ');

export function onServer(
  server: Server | undefined,
  before: Server | undefined,
  script: Step['script'],
  ...args: string[]
): Step {
  if (!server) return { script, needs: 'server', args, missing: ['real servers (test/env/mysql.sh)'] };
  const env = { MYSQLD_DIR: server.folder, ...(before && { MYSQLD_BEFORE_DIR: before.folder }) };
  return { script, on: server.version, needs: 'server', args, env };
}

export function onImage(
  { images, cluster }: Parts,
  image: string,
  script: Step['script'],
  ...args: string[]
): Step {
  const next = images[images.indexOf(image) + 1] ?? image;
  return {
    script,
    on: image,
    needs: 'cluster',
    args: [...(cluster ?? []), `--mysql-image=${image}`, `--next-mysql-image=${next}`, ...args],
    missing: cluster ? [] : ['a cluster (test/env/kind.sh, --kubeconfig)'],
  };
}

const oldest = (steps: Step[]): Step[] => steps.slice(0, 1);
const newest = (steps: Step[]): Step[] => steps.slice(-1);

export function everything(parts: Parts): readonly Step[] {
  const servers = parts.servers.length > 0 ? parts.servers : [undefined];
  const server = (script: Step['script']) =>
    servers.map((one, index) => onServer(one, servers[index - 1], script));
  const image = (script: Step['script'], ...args: string[]) =>
    parts.images.map((one) => onImage(parts, one, script, ...args));
  return [
    { script: 'test:unit', needs: 'cpu' },
    { script: 'test:simulation' },
    { script: 'test:integration', needs: 'cpu' },
    { script: 'plans' },
    { script: 'soak', needs: 'cpu' },
    // Mutation testing needs a real MySQL server. Without one, the tests of the pod scripts are skipped, and
    // the bugs injected into those scripts go undetected.
    ...newest(server('mutants')),
    ...oldest(server('test:tools')),
    ...server('test:mysqld'),
    ...server('test:apps'),
    ...newest(server('test:register')),
    ...newest(image('test:cluster')),
    ...image('test:mysql'),
    ...image('test:upgrade', `--from=${FIRST_RELEASE_OF.tenants}`),
    ...newest(image('test:upgrade', only('compatibility', 'modes', 'upgrade'))),
    ...newest(
      image('test:upgrade', `--from=${FIRST_RELEASE_OF.modes}`, only('compatibility', 'modes', 'mixed')),
    ),
    ...newest(image('test:upgrade', `--from=${FIRST_RELEASE_OF.drops}`, only('compatibility'))),
    ...newest(image('test:upgrade', `--from=${FIRST_RELEASE_OF.bucket}`, only('compatibility'))),
    ...newest(image('test:upgrade', `--from=${FIRST_RELEASE_OF.volumes}`, only('volumes'))),
    ...newest(image('test:monitoring')),
  ];
}

/** Returns every `count`th step, starting with step number `index`, counted from 1. */
export const shardOf = (steps: readonly Step[], index: number, count: number): readonly Step[] =>
  steps.filter((_, at) => at % count === index - 1);
