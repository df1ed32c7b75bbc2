/**
 * Keeps one connection free on a full server whose replication uses the SQL port, as it must before MySQL
 * 8.0.27. MySQL reserves only one connection for administrators. When one of the operator's sessions stays on
 * it, the task raises max_connections by one, and lowers it again as sessions end.
 *
 * Legacy (pods of ab5f151): Members of that release have no administrative interface on any MySQL version, so
 * the agent keeps a connection free by raising max_connections.
 */
import type { Context, Task } from './task-types.ts';

export interface Occupancy {
  readonly maxConnections: number;
  /**
   * The number of open sessions. It is reported as 0 if replication uses the administrative interface, which
   * needs no reserved connection.
   */
  readonly sessions: number;
  /**
   * The newest session, if it belongs to one of the operator's accounts. `isLasting` is true for a
   * replication session or the agent's persistent one.
   */
  readonly newest: { readonly id: string; readonly isLasting: boolean } | undefined;
}

export interface ReservedConnectionPort {
  occupancy(): Promise<Occupancy>;
  /** Returns the max_connections line of the applied spec.config, or an empty string. */
  configured(): string;
  /** Sets max_connections to `to`, but only if it is still `from`. */
  changeMaxConnections(from: number, to: number): Promise<void>;
}

/**
 * The maximum amount by which the agent raises max_connections to keep a connection free for the operator.
 * These connections take 24 MiB of the memory budget. Without a maximum the value could keep rising, because
 * a client may take each slot that one of the operator's sessions frees.
 */
export const MAX_EXTRA_CONNECTIONS = 16;
/**
 * With fewer free connections than this, the agent counts the sessions about every second instead of every
 * five.
 */
const FEW_FREE_CONNECTIONS = 5;

interface Raised {
  /** The user's max_connections, before the task raised it. */
  readonly limit: number;
  readonly configured: string;
  /**
   * The value of max_connections that this task has set. During a change, it lists both the old and the new
   * value.
   */
  readonly values: readonly number[];
}

export function reservingConnection(
  { remembered, publish, published }: Context,
  port: ReservedConnectionPort,
): Task {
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
    const wanted = Math.max(limit, Math.min(sessions, stays ? limit + MAX_EXTRA_CONNECTIONS : current));
    newestBefore = newest?.id;
    isWatching = current > limit || sessions + FEW_FREE_CONNECTIONS > limit;
    // Report the user's max_connections to the reconciler first, and raise the variable only in the next
    // iteration. The reconciler sizes the pooler by that limit, and must not use the raised value.
    const isKnown = published('max_connections') === limit;
    publish('max_connections', isWatching ? limit : undefined);
    if (isKnown && wanted !== current) await change(limit, current, wanted);
  };
}
