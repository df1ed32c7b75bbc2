/** A group of two real servers that kubectl reaches as the Mysql `db`. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { type ExecRequest, type ExecRun, serveApi } from '../../src/dev/fakes/kubernetes/index.ts';
import { eventually } from '../support/eventually.ts';
import { type PluginRun, runPlugin } from '../support/plugin.ts';
import { aConvergedStage } from '../support/stage.ts';
import { ACCESS, Machine, membersOf, stateOf } from './group.ts';
import { INSTALLED, MYSQLDUMP } from './installation.ts';
import type { Pod } from './pod.ts';

export interface PluginGroup extends AsyncDisposable {
  readonly primary: Pod;
  readonly secondary: Pod;
  readonly folder: string;
  readonly kubeconfig: string;
  plugin(args: readonly string[], input?: string | Buffer): PluginRun;
  /** Kills what kubectl has started. kubectl then reports success, as it can after a closed connection. */
  cut(): void;
}

export async function aPluginGroup(): Promise<PluginGroup> {
  await using stack = new AsyncDisposableStack();
  const machine = stack.use(await Machine.create());
  const pods = await Promise.all([machine.started(0), machine.started(1)]);
  const [primary, secondary] = pods;
  const { signal } = new AbortController();
  await membersOf(...pods).bootstrap(primary.member, ACCESS, { expected: '' }, signal);
  await eventually('it takes writes', 60, () =>
    primary.sql('CREATE USER IF NOT EXISTS app', 'GRANT ALL ON shop.* TO app'),
  );
  await membersOf(...pods).join(secondary.member, ACCESS, [primary.member], signal);
  await eventually('it is ONLINE', 90, async () => (await stateOf(secondary)) === 'ONLINE');

  const children: ChildProcess[] = [];
  function exec({ pod, command: [program, ...args] }: ExecRequest): ExecRun {
    const { folder } = pods.find(({ member }) => member.name === pod) ?? assert.fail(pod);
    const child = spawn(
      (program === 'mysql' ? INSTALLED?.mysql : MYSQLDUMP) ?? assert.fail(program),
      args.map((arg) => arg.replace('/var/run/mysqld', join(folder, 'run'))),
    );
    children.push(child);
    const { stdin, stdout, stderr } = child;
    return {
      stdin,
      stdout,
      stderr,
      ended: once(child, 'close').then(([code]) => code ?? 0),
      kill: () => child.kill(),
    };
  }
  const stage = stack.use(
    await aConvergedStage({
      size: 2,
      databases: [{ name: 'shop' }],
      users: [{ name: 'app', owner: ['shop'] }],
    }),
  );
  const { kubeconfig, close } = await serveApi(stage.cluster.api, { exec });
  stack.defer(close);
  const owned = stack.move();
  return {
    primary,
    secondary,
    folder: machine.folder,
    kubeconfig,
    plugin: (args, input) => runPlugin([`--kubeconfig=${kubeconfig}`, ...args], input),
    cut: () => {
      for (const child of children) child.kill('SIGKILL');
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
