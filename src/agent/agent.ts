/** Runs the agent of a member. */
import { setTimeout as sleep } from 'node:timers/promises';
import { rememberedIn } from './adapters/files.ts';
import type { Pod } from './adapters/pod.ts';
import { Server } from './adapters/server.ts';
import type { Settings } from './adapters/settings.ts';
import { Tools } from './adapters/tools.ts';
import { memberTasks } from './member.ts';
import { ticking } from './tasks/loop.ts';
import { Publisher } from './tasks/publisher.ts';
import type { Clock, Context } from './tasks/task.ts';

const clock: Clock = {
  now: () => performance.now(),
  date: () => Date.now(),
  sleep: (duration, signal) => sleep(duration, undefined, { signal }),
};

export async function runAgent(settings: Settings, log: Context['log'], ending: AbortSignal): Promise<void> {
  const { folders, socket, duration } = settings;
  const pod: Pod = { ...settings, server: new Server(socket, log), tools: new Tools(folders.run) };
  const publisher = new Publisher();
  const { publish, published, notify } = publisher;
  const remembered = rememberedIn(folders.run);
  const context: Context = {
    clock,
    log,
    repeat: duration('REPEAT', 10),
    publish,
    published,
    notify,
    remembered,
  };
  const tick = ticking(context, pod.server, memberTasks(context, publisher, pod));
  while (!ending.aborted) {
    await tick();
    await clock.sleep(duration('TICK_SECONDS', 1));
  }
  pod.server.close();
}
