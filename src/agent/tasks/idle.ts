/**
 * Publishes whether this member has had a client within spec.sleep.afterIdle, and which users. A new agent cannot know what happened before it,
 * so it waits for the whole time again.
 */
import { type IdleSettings, idleSettingsLine, type Use } from '../../mysql/protocol/idle.ts';
import type { Context, Task } from './task.ts';

export interface Connections {
  /** By user, since the server's start, without those from inside the pod. These totals catch a connection between two checks. */
  readonly logins: ReadonlyMap<string, number>;
  /** Logins of users that the server had no room to count. */
  readonly lostLogins: number;
  /** Users who are connected from outside the pod. */
  readonly connected: readonly string[];
  /** Sessions inside the pod but for the one that asks, and running events. */
  readonly local: readonly { readonly user: string; readonly id: string }[];
}

export interface IdlePort {
  /** The key `sleep` of the ConfigMap; empty without spec.sleep. */
  settings(): string;
  /** Undefined: the server does not count them. */
  connections(): Promise<Connections | undefined>;
}

/** Milliseconds after which a local session counts. The agent's own are shorter. */
const LASTING_SESSION = 3_000;

/** The uses of one server, from the first check on. */
class UseHistory {
  readonly #since: number;
  readonly #after: number;
  readonly #ignored: readonly string[];
  readonly #usedAt = new Map<string, number>();
  #lostAt = Number.NEGATIVE_INFINITY;
  #localSince = new Map<string, number>();
  #last: Connections | undefined;

  constructor({ seconds, ignoredUsers }: IdleSettings, now: number) {
    this.#since = now;
    this.#after = seconds * 1_000;
    this.#ignored = ignoredUsers;
  }

  add(connections: Connections, now: number): void {
    const last = this.#last ?? connections;
    const loggedIn = [...connections.logins].filter(
      ([user, total]) => total !== (last.logins.get(user) ?? 0),
    );
    for (const user of [...connections.connected, ...loggedIn.map(([user]) => user)])
      if (!this.#ignored.includes(user)) this.#usedAt.set(user, now);
    for (const [user, at] of this.#usedAt) if (now - at >= this.#after) this.#usedAt.delete(user);
    if (connections.lostLogins !== last.lostLogins) this.#lostAt = now;
    this.#localSince = new Map(
      connections.local
        .filter(({ user }) => !this.#ignored.includes(user))
        .map(({ id }) => [id, this.#localSince.get(id) ?? now]),
    );
    this.#last = connections;
  }

  recent(now: number): Use[] {
    const uses: Use[] = [...this.#usedAt.keys()].sort().map((user) => ({ user }));
    if (now - this.#lostAt < this.#after) uses.push('lost');
    if ([...this.#localSince.values()].some((since) => now - since >= LASTING_SESSION)) uses.push('local');
    return uses;
  }

  isLongEnough(now: number): boolean {
    return now - this.#since >= this.#after;
  }
}

export function watchingIdle({ publish, published }: Context, port: IdlePort): Task {
  let line = '';
  let settings: IdleSettings | undefined;
  let history: UseHistory | undefined;

  return async ({ state, isFull, now }) => {
    const mounted = isFull ? port.settings() : line;
    if (state !== 'ONLINE' || mounted !== line) {
      [line, history] = [mounted, undefined];
      settings = line ? idleSettingsLine.read(line) : undefined;
      publish('sleep', line);
      publish('idle', undefined);
    }
    if (state !== 'ONLINE' || !settings) return;
    // once it is idle, the operator may stop it on this word
    if (!isFull && history && !published('idle')) return;

    const connections = await port.connections().catch((error: unknown) => {
      history = undefined;
      publish('idle', undefined, true);
      throw error;
    });
    history ??= new UseHistory(settings, now);
    if (connections) history.add(connections, now);
    const uses: readonly Use[] = connections ? history.recent(now) : ['unknown'];
    publish('used_by', uses, true);
    publish('idle', uses.length === 0 && history.isLongEnough(now) ? 'yes' : undefined, true);
  };
}
