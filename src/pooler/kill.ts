/**
 * Drivers cancel a query by KILL with the id of their greeting, on a new connection that may reach another pod.
 * That id is the one thing that the pooler replaces in a statement. The server still judges the right to kill.
 */
import { randomInt } from 'node:crypto';
import { CLIENT_ATTRIBUTE } from '../mysql/pooler/routines.ts';
import type { Client } from './client.ts';
import { interrupted } from './errors.ts';
import { attach, exchange } from './exchange.ts';
import type { Gate } from './gate.ts';
import type { Head } from './relay.ts';
import { type Traits, traitsOf } from './session/traits.ts';

/** Above the ids that servers reach, and positive for drivers that read them as signed. */
const [FIRST_ID, IDS_END] = [2 ** 30, 2 ** 31];
const KILL = traitsOf('KILL 0');

export class Clients {
  readonly #all = new Map<number, Client>();
  readonly #gate: Gate;

  constructor(gate: Gate) {
    this.#gate = gate;
  }

  get all(): ReadonlyMap<number, Client> {
    return this.#all;
  }

  add(create: (id: number) => Client): Client {
    let id = randomInt(FIRST_ID, IDS_END);
    while (this.#all.has(id)) id = randomInt(FIRST_ID, IDS_END);
    const client = create(id);
    this.#all.set(id, client);
    return client;
  }

  delete({ id }: Client): void {
    this.#all.delete(id);
  }

  async kill(killer: Client, head: Head, { id, isQuery }: NonNullable<Traits['kill']>): Promise<void> {
    if (this.#killWithoutServer(killer, id, isQuery)) return killer.sendOk();
    const lease = await attach(killer, KILL);
    const serverId = await this.#serverIdOf(id);
    // the target may have lost its connection during the wait
    if (this.#killWithoutServer(killer, id, isQuery)) return killer.sendOk();
    const payload =
      serverId === id ? head.payload : lease.server.query(`KILL ${isQuery ? 'QUERY ' : ''}${serverId}`);
    await exchange(killer, lease, head, payload, KILL);
  }

  /** For a client of this pod and of the same user that has no server session. False: it is no such client. */
  #killWithoutServer(killer: Client, id: number, isQuery: boolean): boolean {
    const target = this.#all.get(id);
    if (!target || target === killer || target.lease || target.credentials?.user !== killer.credentials.user)
      return false;
    if (isQuery) target.interrupt(interrupted());
    else target.close();
    return true;
  }

  /** The id of the client's server session. Any other id stays, and the server answers for it. */
  async #serverIdOf(id: number): Promise<number> {
    if (id < FIRST_ID) return id;
    const local = this.#all.get(id);
    if (local) return local.lease?.server.greeting?.id ?? id;
    const row = await this.#gate
      .ask(
        `SELECT PROCESSLIST_ID FROM performance_schema.session_connect_attrs WHERE ATTR_NAME = '${CLIENT_ATTRIBUTE}'` +
          ` AND ATTR_VALUE LIKE '${id}:%' ORDER BY LENGTH(ATTR_VALUE) DESC, ATTR_VALUE DESC LIMIT 1`,
      )
      .catch(() => undefined);
    return Number(row?.[0] ?? id);
  }
}
