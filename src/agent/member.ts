/** The tasks of a member's agent, each with its adapter, in the order in which they run. */
import type { Pod } from './adapters/pod.ts';
import { notifyPort } from './adapters/post.ts';
import { stallPort } from './adapters/stall.ts';
import { notifying } from './tasks/notify.ts';
import type { Publisher } from './tasks/publisher.ts';
import { killingIfStalled } from './tasks/stall.ts';
import type { Context, Task } from './tasks/task.ts';

export function memberTasks(context: Context, publisher: Publisher, pod: Pod): Record<string, Task> {
  return {
    stall: killingIfStalled(context, stallPort(pod)),

    // the operator reads what is published when it is notified
    publish: publisher.flushing(pod.server),
    notify: notifying(context, notifyPort(pod), publisher),
  };
}
