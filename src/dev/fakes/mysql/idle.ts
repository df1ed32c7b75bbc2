/** Stands for scripts/agent-idle.sh in each modelled member. */
import type { GroupModel } from './model.ts';
import type { Server } from './server.ts';

interface Count {
  readonly settings: string;
  readonly since: number;
  /** By user in hex: open connections, and when the last one was closed. */
  readonly users: Map<string, { open: number; closedAt: number }>;
  callOff?: () => void;
}

export class IdleWatch {
  readonly #model: GroupModel;
  readonly #settingsOf: (server: Server) => string;
  readonly #notify: (server: Server) => void;
  readonly #counts = new WeakMap<Server, Count>();

  /** `settingsOf`: the key `sleep` of its ConfigMap. */
  constructor(model: GroupModel, settingsOf: (server: Server) => string, notify: (server: Server) => void) {
    this.#model = model;
    this.#settingsOf = settingsOf;
    this.#notify = notify;
    model.onChange((server) => this.review(server));
  }

  /** A client logs in. The returned function ends its connection. */
  login(server: Server, user: string): () => void {
    const key = Buffer.from(user).toString('hex').toUpperCase();
    const users = this.#counts.get(server)?.users;
    const use = users?.get(key) ?? { open: 0, closedAt: 0 };
    users?.set(key, use);
    use.open += 1;
    this.review(server);
    return () => {
      use.open -= 1;
      use.closedAt = this.#model.now;
      this.review(server);
    };
  }

  review(server: Server): void {
    const { now } = this.#model;
    const settings = server.answers && server.state === 'ONLINE' ? this.#settingsOf(server) : '';
    const before = this.#counts.get(server);
    before?.callOff?.();
    if (!settings) {
      this.#counts.delete(server);
      server.idleness = {};
      return;
    }
    const count: Count =
      before?.settings === settings ? before : { settings, since: now, users: before?.users ?? new Map() };
    this.#counts.set(server, count);
    const [seconds, ...ignored] = settings.split(' ');
    const after = Number(seconds) * 1_000;
    const users = [...count.users].filter(
      ([user, { open, closedAt }]) => !ignored.includes(user) && (open > 0 || now < closedAt + after),
    );
    const changes = [count.since, ...users.map(([, { closedAt }]) => closedAt)]
      .map((at) => at + after - now)
      .filter((wait) => wait > 0);
    if (changes.length > 0)
      count.callOff = this.#model.after(Math.min(...changes), () => this.review(server));
    const idle = users.length === 0 && changes.length === 0 ? 'yes' : '';
    const usedBy = users.map(([user]) => user).join(' ');
    const isNews = idle !== (server.idleness.idle ?? '') || usedBy !== (server.idleness.used_by ?? '');
    server.idleness = { sleep: settings, idle, used_by: usedBy };
    if (isNews) this.#notify(server);
  }
}
