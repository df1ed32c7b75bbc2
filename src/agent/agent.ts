/** Runs the agent of a member. */
import { once } from 'node:events';
import { checkUid } from './adapters/check-same-uid-as-mysqld.ts';
import { clock } from './adapters/clock.ts';
import { LocalServer } from './adapters/local-server-client.ts';
import { fileBackedStateIn } from './adapters/pod-local-file-io.ts';
import { Tools } from './adapters/run-tools-in-mysqld-container.ts';
import type { AgentSettings } from './adapters/settings-from-env.ts';
import type { PodContext } from './adapters/shared-dependencies.ts';
import { agentTasksOf } from './task-list.ts';
import { Publisher } from './tasks/publish-values-for-reconciler.ts';
import { loopIterationRunner } from './tasks/run-loop-iteration.ts';
import type { Context } from './tasks/task-types.ts';

export async function runAgent(
  settings: AgentSettings,
  log: Context['log'],
  ending: AbortSignal,
): Promise<void> {
  const { folders, socket, duration } = settings;
  checkUid(folders.run, process.geteuid?.());
  const pod: PodContext = {
    ...settings,
    server: new LocalServer(socket, log),
    tools: new Tools(folders.run),
  };
  const publisher = new Publisher();
  const { publish, published, notify } = publisher;
  const remembered = fileBackedStateIn(folders.run);
  const context: Context = {
    clock,
    log,
    repeat: duration('REPEAT', 10),
    publish,
    published,
    notify,
    remembered,
  };
  const { tasks, untilNextTick, finish } = agentTasksOf(context, publisher, pod);
  const tick = loopIterationRunner(context, pod.server, tasks);

  let isOver = false;
  const ticks = async (): Promise<void> => {
    while (!isOver) await untilNextTick(await tick());
  };
  await Promise.race([ticks(), once(ending, 'abort').then(finish)]);
  isOver = true;
  pod.server.close();
}
