/** Publishes the server's components and plugins, so that the reconciler can compare the members. */
import type { Installed } from '../../mysql/agent-protocol/component-codecs.ts';
import { type Context, lacksMajority, type Task } from './task-types.ts';

export interface ComponentsPort {
  installed(): Promise<Installed>;
}

export function reportingComponents({ publish, repeat }: Context, port: ComponentsPort): Task {
  let last: { readonly connection: number; readonly now: number } | undefined;

  return async (tick) => {
    if (tick.state !== 'ONLINE' || lacksMajority(tick)) return;
    if (tick.connection === last?.connection && tick.now - last.now < 3 * repeat) return;
    last = tick;
    publish('installed', await port.installed(), true);
  };
}
