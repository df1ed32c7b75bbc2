/**
 * Publishes whether this member has had a client within spec.sleep.afterIdle, and which users connected. A
 * new agent does not know about earlier activity, so it waits for the whole period again.
 */
import {
  type IdleSettings,
  idleSettingsLine,
  type NotIdleReason,
} from '../../mysql/agent-protocol/idle-detection-codecs.ts';
import type { Context, Task } from './task-types.ts';

export interface Connections {
  /**
   * The number of logins from outside the pod since the server started, by user. These totals reveal a
   * connection that opened and closed between two checks.
   */
  readonly logins: ReadonlyMap<string, number>;
  /** The number of logins that performance_schema had no room to attribute to a user. */
  readonly lostLogins: number;
  /** Users who are connected from outside the pod. */
  readonly connected: readonly string[];
  /**
   * The sessions from inside the pod, except the one that runs this query, and the running scheduled events.
   */
  readonly local: readonly { readonly user: string; readonly id: string }[];
}

export interface IdlePort {
  /** Returns the ConfigMap's key `sleep`, which is empty without spec.sleep. */
  settings(): string;
  /** Returns the logins and sessions, or undefined if the server does not count them. */
  connections(): Promise<Connections | undefined>;
}

/**
 * How long a session from inside the pod must last to count as activity. The agent's own sessions are
 * shorter.
 */
const MIN_LOCAL_SESSION_MS = 3_000;

/** Tracks the recent client activity on one server, starting at the first check. */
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

  recent(now: number): NotIdleReason[] {
    const uses: NotIdleReason[] = [...this.#usedAt.keys()].sort().map((user) => ({ user }));
    if (now - this.#lostAt < this.#after) uses.push('lost');
    if ([...this.#localSince.values()].some((since) => now - since >= MIN_LOCAL_SESSION_MS))
      uses.push('local');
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
      line = mounted;
      history = undefined;
      settings = line ? idleSettingsLine.read(line) : undefined;
      publish('sleep', line);
      publish('idle', undefined);
    }
    if (state !== 'ONLINE' || !settings) return;
    // Once the member is reported as idle, check every second instead of every five, because the reconciler
    // may stop the server based on that report.
    if (!isFull && history && !published('idle')) return;

    const connections = await port.connections().catch((error: unknown) => {
      history = undefined;
      publish('idle', undefined, true);
      throw error;
    });
    history ??= new UseHistory(settings, now);
    if (connections) history.add(connections, now);
    const uses: readonly NotIdleReason[] = connections ? history.recent(now) : ['unknown'];
    publish('used_by', uses, true);
    publish('idle', uses.length === 0 && history.isLongEnough(now) ? 'yes' : undefined, true);
  };
}
