/** Starts the programs that the benchmark of sources compares: ours as in its pod, and Debezium's engine. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type SourceSettings, sourceObjectName } from '../../../src/api/source.ts';
import { SOURCE_NODE_FLAGS } from '../../../src/controller/sources/desired.ts';
import type { ServedCluster } from '../../../src/dev/fakes/serve-cluster.ts';
import { programPath } from '../../../src/dev/paths.ts';
import type { Pod } from '../../mysqld/support/pod.ts';
import { SOURCE_PASSWORD, sourceSettings } from '../../mysqld/support/source/rig.ts';

export class Sender implements AsyncDisposable {
  readonly #child: ChildProcess;

  constructor(command: string, args: readonly string[], env: NodeJS.ProcessEnv = process.env) {
    this.#child = spawn(command, args, { env, stdio: ['ignore', process.stderr, 'inherit'] });
  }

  get peakMiB(): number {
    return (
      Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${this.#child.pid}/status`, 'utf8'))?.[1]) / 1_024
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.kill('SIGKILL')) await once(this.#child, 'exit');
  }
}

let pods = 0;

/**
 * `port` leads to the primary, which is one of `members`. Unless `isNew`, the source goes on from its record.
 */
export function startSource(
  { cluster, api }: ServedCluster,
  members: readonly Pod[],
  port: number,
  sink: string,
  changes: Partial<SourceSettings>,
  isNew = false,
): Sender {
  const name = sourceObjectName('changes');
  const kind = cluster.api.kindOf('v1', 'ConfigMap');
  if (isNew && cluster.api.find(kind, 'default', name)) cluster.api.delete(kind, 'default', name);
  if (!cluster.api.find(kind, 'default', name))
    cluster.applyAll([{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }]);
  const folder = members[0]?.folder ?? '';
  mkdirSync(join(folder, 'source'), { recursive: true });
  writeFileSync(join(folder, 'source', 'password'), SOURCE_PASSWORD);
  return new Sender(process.execPath, [...SOURCE_NODE_FLAGS, programPath('source')], {
    SOURCE_SETTINGS: JSON.stringify({ ...sourceSettings(sink, ['app.*']), timeoutMs: 600_000, ...changes }),
    PRIMARY: `127.0.0.1:${port}`,
    MEMBERS: members.map((member) => `127.0.0.1:${member.port}`).join(),
    POD_NAME: `pod-${++pods}`,
    NUDGE_URL: api.url,
    KUBECONFIG: api.kubeconfig,
    CREDENTIALS: join(folder, 'source'),
    TLS: join(folder, 'tls'),
    LISTEN_HOST: '127.0.0.1',
    STATUS_PORT: '0',
  });
}

/** Fetches Debezium with Maven into `folder`, and gives it a user. */
export async function prepareDebezium(folder: string, server: Pod, sink: string) {
  const copy = 'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies';
  const project = join(import.meta.dirname, 'pom.xml');
  execFileSync(
    'mvn',
    [
      '--quiet',
      '--batch-mode',
      '--file',
      project,
      'enforcer:enforce',
      copy,
      `-DoutputDirectory=${folder}`,
      `-DmarkersDirectory=${folder}`,
    ],
    { stdio: ['ignore', 2, 2] },
  );
  // Compile it apart, or the compiler would count in its memory.
  execFileSync('javac', ['-cp', `${folder}/*`, '-d', folder, join(import.meta.dirname, 'Debezium.java')]);
  await server.sql(
    "CREATE USER debezium IDENTIFIED BY 'debezium'",
    'GRANT SELECT, RELOAD, SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO debezium',
  );
  const signals = join(folder, 'signals');
  const snapshot = {
    id: 'bench',
    type: 'execute-snapshot',
    data: { 'data-collections': ['app.existing'], type: 'INCREMENTAL' },
  };
  return {
    start: (threads: number) =>
      new Sender('java', [
        '-cp',
        `${folder}:${folder}/*`,
        'Debezium',
        `${server.port}`,
        'debezium',
        sink,
        `${threads}`,
        signals,
      ]),
    backfill: async (running: Sender) => {
      writeFileSync(signals, `${JSON.stringify(snapshot)}\n`);
      return running;
    },
  };
}
