/** The tasks of a modelled member, in the order of src/agent/member.ts. README.md says which are left out. */
import { following } from '../../../agent/tasks/follow/task.ts';
import { notifying } from '../../../agent/tasks/notify.ts';
import type { Publisher, PublishPort } from '../../../agent/tasks/publisher.ts';
import { killingIfStalled } from '../../../agent/tasks/stall.ts';
import type { Context, Task } from '../../../agent/tasks/task.ts';
import { followPort } from './ports/follow.ts';
import { notifyPort } from './ports/notify.ts';
import type { Pod } from './ports/pod.ts';
import { stallPort } from './ports/stall.ts';

interface Ports {
  readonly pod: Pod;
  readonly session: PublishPort;
  /** Every port goes through this, so that the process can be killed at each call. */
  port<Port extends object>(name: string, port: Port): Port;
}

export function memberTasks(
  context: Context,
  publisher: Publisher,
  { pod, session, port }: Ports,
): Record<string, Task> {
  return {
    stall: killingIfStalled(context, port('stall', stallPort(pod))),
    follow: following(context, followPort(pod, port)),

    publish: publisher.flushing(session),
    notify: notifying(context, port('notify', notifyPort(pod)), publisher),
  };
}
