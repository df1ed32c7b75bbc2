/**
 * Assigns connection ids to the pod's clients, and translates them in KILL commands. A driver cancels a query
 * by sending KILL with the id from its greeting, on a new connection that may reach another pooler pod. That
 * id is the only thing that the pooler rewrites in SQL. The server still checks the privilege to kill.
 */
import { randomInt } from 'node:crypto';
import { CLIENT_ATTRIBUTE } from '../mysql/pooler/procedure-names.ts';
import type { Client } from './client-connection.ts';
import { FIRST_ID, IDS_END } from './client-id-range.ts';
import { interrupted } from './errors.ts';
import { acquireLeaseForCommand, answerWithOk, forwardCommand } from './forward-command.ts';
import type { SwitchoverGate } from './pause-during-switchover.ts';
import { COM } from './protocol/constants.ts';
import type { CommandHead } from './relay-packets.ts';
import { type Traits, traitsOf } from './session/classify-statement.ts';

const KILL = traitsOf('KILL 0');

export class Clients {
  readonly #all = new Map<number, Client>();
  readonly #gate: SwitchoverGate;

  constructor(gate: SwitchoverGate) {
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

  async kill(killer: Client, head: CommandHead, { id, isQuery }: NonNullable<Traits['kill']>): Promise<void> {
    if (this.#killWithoutServer(killer, id, isQuery)) return answerWithOk(killer);
    const lease = await acquireLeaseForCommand(killer, KILL);
    const serverId = await this.#serverIdOf(id);
    // Check again, because the target may have given up its server connection during the wait.
    if (this.#killWithoutServer(killer, id, isQuery)) return answerWithOk(killer);
    // A prepared KILL is sent as text, which has the same response.
    const isUnchanged = serverId === id && head.payload[0] !== COM.EXECUTE;
    const payload = isUnchanged
      ? head.payload
      : lease.server.query(`KILL ${isQuery ? 'QUERY ' : ''}${serverId}`);
    await forwardCommand(killer, lease, head, payload, KILL);
  }

  /**
   * Handles a KILL within the pooler if the target is another client of this pod that has the same user and
   * no server connection. Returns false for any other target.
   */
  #killWithoutServer(killer: Client, id: number, isQuery: boolean): boolean {
    const target = this.#all.get(id);
    if (!target || target === killer || target.lease || target.credentials?.user !== killer.credentials.user)
      return false;
    if (isQuery) target.interrupt(interrupted());
    else target.close();
    return true;
  }

  /**
   * Translates the id of a client of any pooler pod into the id of its server connection. An id without a
   * match is returned unchanged, for the server to handle.
   */
  async #serverIdOf(id: number): Promise<number> {
    if (id < FIRST_ID) return id;
    const local = this.#all.get(id);
    if (local) return local.lease?.server.greeting?.id ?? id;
    const row = await this.#gate
      .query(
        `SELECT PROCESSLIST_ID FROM performance_schema.session_connect_attrs WHERE ATTR_NAME = '${CLIENT_ATTRIBUTE}'` +
          ` AND ATTR_VALUE LIKE '${id}:%' ORDER BY LENGTH(ATTR_VALUE) DESC, ATTR_VALUE DESC LIMIT 1`,
      )
      .catch(() => undefined);
    return Number(row?.[0] ?? id);
  }
}
