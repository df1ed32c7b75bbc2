/** What `npm run test:all` runs, and the part of it that every commit has to pass. */
import type project from '../package.json';

export interface Step {
  readonly script: keyof typeof project.scripts;
  /** The server or image, for the summary. */
  readonly on?: string;
  readonly needsCluster?: boolean;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string | undefined>>;
}

interface Parts {
  /** Folders with mysqld, and images with it. Both oldest first. */
  readonly servers: readonly string[];
  readonly images: readonly string[];
  /** Options for each suite on the cluster. */
  readonly cluster: readonly string[];
}

function on({ servers, images, cluster }: Parts) {
  return {
    server: (script: Step['script'], ...args: string[]): Step[] =>
      servers.map((folder, index) => ({
        script,
        on: folder,
        args,
        env: { MYSQLD_DIR: folder, MYSQLD_BEFORE_DIR: servers[index - 1] ?? process.env.MYSQLD_BEFORE_DIR },
      })),
    image: (script: Step['script'], ...args: string[]): Step[] =>
      images.map((image, index) => ({
        script,
        on: image,
        needsCluster: true,
        args: [
          ...cluster,
          `--mysql-image=${image}`,
          `--next-mysql-image=${images[index + 1] ?? image}`,
          ...args,
        ],
      })),
  };
}

const oldest = (steps: Step[]): Step[] => steps.slice(0, 1);
const newest = (steps: Step[]): Step[] => steps.slice(-1);

export function gate(parts: Parts): readonly Step[] {
  const { server, image } = on(parts);
  return [
    { script: 'test:integration' },
    ...oldest(server('test:tools')),
    ...oldest(
      server(
        'test:mysqld',
        '--only=follow-migration,dumps,idle,install,routing,sessions,standalone,tables,shutdown,users,tls',
      ),
    ),
    ...newest(
      server(
        'test:mysqld',
        '--only=writable,backup,binlog-purge,config,defaults,events,objects,own-scripts,users,tls',
      ),
    ),
    ...newest(image('test:cluster', '--keep', '--only=contract')),
    ...image('test:mysql', '--keep', '--only=kill-primary,kill-all'),
    ...image('test:upgrade', '--keep', '--only=compatibility'),
    ...oldest(
      image('test:mysql', '--keep', '--only=token,sleep-wake,full-primary,pool-switchover,node-power'),
    ),
  ];
}

export function everything(parts: Parts): readonly Step[] {
  const { server, image } = on(parts);
  return [
    ...(['test:unit', 'test:integration', 'plans', 'mutants', 'soak'] as const).map((script) => ({ script })),
    ...oldest(server('test:tools')),
    ...server('test:mysqld'),
    ...server('test:apps'),
    ...newest(server('test:register')),
    ...newest(image('test:cluster')),
    ...image('test:mysql'),
    ...image('test:upgrade'),
    ...newest(image('test:monitoring')),
  ];
}
