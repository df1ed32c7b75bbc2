/**
 * Where replication comes through the SQL port, a full server has only the one connection that it keeps for
 * administrators. When a session of ours stays on that, max_connections goes up by one, so that there is a spare
 * again. It comes down as sessions end.
 */
import type { Context, Task } from './task.ts';

export interface Occupancy {
  readonly maxConnections: number;
  /** 0 where replication uses the administrative interface, and needs no spare. */
  readonly sessions: number;
  /** The newest session, if it is of one of our accounts. `isLasting`: it is replication's, or the agent's kept one. */
  readonly newest: { readonly id: string; readonly isLasting: boolean } | undefined;
}

export interface SparePort {
  occupancy(): Promise<Occupancy>;
  /** What the applied spec.config says of max_connections. */
  configured(): string;
  /** Does nothing if somebody else has changed it. */
  changeMaxConnections(from: number, to: number): Promise<void>;
}

/** A client may get the place of a session of ours that ends, so there must be a bound: 24 MiB of the memory budget. */
export const MOST_EXTRA = 16;
/** With fewer free connections, each tick checks. */
const FEW = 5;

interface Raised {
  /** The user's. */
  readonly limit: number;
  readonly configured: string;
  /** The values of max_connections that are this task's doing: two while it changes. */
  readonly values: readonly number[];
}

export function keepingSpare({ remembered, publish, published }: Context, port: SparePort): Task {
  const memory = remembered<Raised>('max-connections');
  let isWatching = true;
  let newestBefore: string | undefined;

  function usersLimit(current: number): number {
    const raised = memory.get();
    if (!raised) return current;
    if (raised.values.includes(current) && raised.configured === port.configured()) return raised.limit;
    memory.set(undefined);
    return current;
  }

  async function change(limit: number, from: number, to: number): Promise<void> {
    const configured = port.configured();
    memory.set({ limit, configured, values: [from, to] });
    await port.changeMaxConnections(from, to);
    memory.set(to === limit ? undefined : { limit, configured, values: [to] });
  }

  return async ({ state, isFull }) => {
    if (state === 'DOWN' || !(isFull || isWatching)) return;
    const { maxConnections: current, sessions, newest } = await port.occupancy();
    const limit = usersLimit(current);
    const stays = newest !== undefined && (newest.isLasting || newest.id === newestBefore);
    const wanted = Math.max(limit, Math.min(sessions, stays ? limit + MOST_EXTRA : current));
    newestBefore = newest?.id;
    isWatching = current > limit || sessions + FEW > limit;
    // the pooler is sized by the user's limit, so the operator learns it a tick before the first change
    const isKnown = published('max_connections') === limit;
    publish('max_connections', isWatching ? limit : undefined);
    if (isKnown && wanted !== current) await change(limit, current, wanted);
  };
}
