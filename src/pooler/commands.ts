/** What the pooler does with each command of a client that has logged in. */
import type { Client } from './client.ts';
import { ERRNO, lost, notSupported, tooManyStatements, unknownCommand, unknownStatement } from './errors.ts';
import { prepareAgain, refreshContext } from './handover.ts';
import type { Clients } from './kill.ts';
import type { Lease } from './lease.ts';
import { int, packet, Reader } from './protocol/bytes.ts';
import { SHAPES, sqlIn } from './protocol/commands.ts';
import { CLIENT, COM, FULL_PACKET_BYTES, STATUS } from './protocol/constants.ts';
import { plainOk, SqlError } from './protocol/replies.ts';
import { type Listener, Response } from './protocol/response.ts';
import { type Head, readHead, relayCommand, relayResponse, relayRest } from './relay.ts';
import { LongStatement } from './session/long-statement.ts';
import type { Statement } from './session/statements.ts';
import type { StatementTexts } from './session/texts.ts';
import { type Traits, traitsOf, withPiece } from './session/traits.ts';

/** The command has not run, and the session goes on. */
class Refused extends Error {
  readonly error: SqlError;

  constructor(error: SqlError) {
    super(error.message);
    this.error = error;
  }
}

/** How the server names a command in its error about an unknown statement. */
const HANDLERS: Readonly<Record<number, string>> = {
  [COM.EXECUTE]: 'mysqld_stmt_execute',
  [COM.FETCH]: 'mysqld_stmt_fetch',
  [COM.RESET_STATEMENT]: 'mysqld_stmt_reset',
};
const WAIT_ERRORS: readonly number[] = [
  ERRNO.TOO_MANY_CONNECTIONS,
  ERRNO.INTERRUPTED,
  ERRNO.USER_LIMIT,
  ERRNO.TOO_MANY_OF_USER,
];

export class Commands {
  readonly #client: Client;
  readonly #clients: Clients;
  readonly #texts: StatementTexts;

  constructor(client: Client, clients: Clients, texts: StatementTexts) {
    this.#client = client;
    this.#clients = clients;
    this.#texts = texts;
  }

  /** Until the client quits. Throws what ends its session. */
  async serve(): Promise<void> {
    const client = this.#client;
    for (;;) {
      if (client.wire.isFull) await client.wire.drained(client.session.writeTimeoutMs);
      const head = await readHead(client.wire);
      const code = head.payload[0];
      if (code === COM.QUIT) return;
      // a pool's pings must not keep a Mysql awake
      const idleSince = code === COM.PING ? client.lease?.idleSince : undefined;
      try {
        await this.#carryOut(head);
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
        await relayRest(head, client.wire);
        client.wire.send(error.error.payload);
      }
      const { lease } = client;
      if (lease?.server.wire.ended) return;
      lease?.rest(idleSince ?? performance.now());
    }
  }

  #carryOut(head: Head): Promise<unknown> {
    const code = head.payload[0] ?? 0;
    if (code === COM.QUERY) return this.#query(head);
    if (code === COM.PREPARE) return this.#prepare(head);
    if (code === COM.CLOSE) return this.#close(head);
    if (code === COM.LONG_DATA) return this.#longData(head);
    if (code in HANDLERS) return this.#onStatement(head);
    if (code === COM.PING) return this.#ping(head);
    if (code === COM.CHANGE_USER && head.rest === 0) return this.#client.changeUser(head.payload);
    if (code === COM.PROCESS_KILL) return this.#kill(head, new Reader(head.payload, 1).int(4), false);
    if (SHAPES.has(code)) return this.#other(head);
    throw new Refused(unknownCommand());
  }

  async #query(head: Head): Promise<void> {
    const { session, credentials, wire } = this.#client;
    const sql = sqlIn(head.payload, credentials.capabilities);
    const traits = traitsOf(sql);
    if (traits.kill && head.rest === 0) return this.#kill(head, traits.kill.id, traits.kill.isQuery);
    if (traits.isShowWarnings && head.rest === 0) {
      await this.#client.lease?.claim();
      const { savedWarnings } = session.diagnostics;
      if (savedWarnings) return wire.write(savedWarnings);
    }
    const lease = await this.#attach(traits);
    const all = await this.#send(head, lease, sql, traits);
    session.ran(all, await this.#respond(head, lease));
  }

  async #prepare(head: Head): Promise<void> {
    const { session } = this.#client;
    if (this.#texts.isFull) throw new Refused(tooManyStatements());
    const sql = head.payload.toString('latin1', 1);
    const first = traitsOf(sql);
    const lease = await this.#attach(first);
    if (session.isContextStale) await refreshContext(lease.server, session);
    const traits = await this.#send(head, lease, sql, first);
    const text = { sql: head.rest > 0 ? undefined : sql, traits };
    const response = await this.#respond(head, lease, {
      prepared: (id, parameters) => session.statements.add(text, session.context, id, parameters),
    });
    session.ran(undefined, response);
    session.diagnostics.prepared(response, traits);
  }

  async #onStatement(head: Head): Promise<void> {
    const { session, credentials, wire } = this.#client;
    const [code = 0] = head.payload;
    const statement = this.#statementIn(head);
    if (!statement) throw new Refused(unknownStatement(head.payload.readUInt32LE(1), HANDLERS[code] ?? ''));
    const traits = code === COM.EXECUTE ? statement.text.traits : undefined;
    const lease = await this.#attach(traits);
    await this.#withServerId(head, lease, statement);
    const payload = traits
      ? session.statements.bound(statement, head.payload, credentials.capabilities)
      : head.payload;
    if (payload !== head.payload && payload.length + head.rest >= FULL_PACKET_BYTES) {
      statement.hasSentTypes = false;
      throw new Refused(notSupported('an execution of over 16 MB must send the types of its parameters'));
    }
    if (traits) session.begins(traits);
    await relayCommand(head, payload, wire, lease.server.wire);
    const response = await this.#respond(head, lease);
    session.ran(traits, response);
    session.statements.answered(statement, code, response);
  }

  /** It has no response, so any refusal ends the session. */
  async #longData(head: Head): Promise<void> {
    const { session, wire } = this.#client;
    const statement = this.#statementIn(head);
    if (!statement) return relayRest(head, wire);
    const lease = await this.#client.attach({ isBrief: false, mayYield: true });
    await this.#withServerId(head, lease, statement).catch((error: unknown) => {
      throw error instanceof Refused ? error.error : error;
    });
    session.statements.tie(statement, 'long-data', true);
    await relayCommand(head, head.payload, wire, lease.server.wire);
  }

  async #close(head: Head): Promise<void> {
    const client = this.#client;
    await client.lease?.claim();
    const serverId = this.#statementIn(head)?.serverId;
    client.session.statements.close(head.payload.readUInt32LE(1));
    if (serverId !== undefined)
      client.lease?.server.wire.write(packet(0, Buffer.concat([int(1, COM.CLOSE), int(4, serverId)])));
    await relayRest(head, client.wire);
  }

  async #ping(head: Head): Promise<void> {
    const client = this.#client;
    await client.lease?.claim();
    if (client.lease) return this.#pass(head, head.payload, client.lease).then(() => undefined);
    await relayRest(head, client.wire);
    client.wire.send(
      plainOk(client.session.transaction.status & (STATUS.AUTOCOMMIT | STATUS.NO_BACKSLASH_ESCAPES)),
    );
  }

  async #kill(head: Head, id: number, isQuery: boolean): Promise<void> {
    const client = this.#client;
    const { session, wire } = client;
    const done = (): void =>
      wire.send(
        plainOk(
          session.transaction.status &
            (STATUS.AUTOCOMMIT | STATUS.IN_TRANSACTION | STATUS.NO_BACKSLASH_ESCAPES),
        ),
      );
    if (this.#clients.killWithoutServer(client, id, isQuery)) return done();
    const traits = traitsOf(`KILL ${id}`);
    const lease = await this.#attach(traits);
    const serverId = await this.#clients.serverIdOf(id);
    if (this.#clients.killWithoutServer(client, id, isQuery)) return done();
    const payload =
      serverId === id ? head.payload : lease.server.query(`KILL ${isQuery ? 'QUERY ' : ''}${serverId}`);
    await relayCommand(head, payload, wire, lease.server.wire);
    session.ran(traits, await this.#respond(head, lease));
  }

  async #other(head: Head): Promise<void> {
    const client = this.#client;
    const lease = await this.#attach(undefined);
    const { error } = await this.#pass(head, head.payload, lease);
    if (error) return;
    const [code, option] = head.payload;
    if (code === COM.RESET_CONNECTION) await client.beginAgain(lease);
    if (code !== COM.SET_OPTION) return;
    const toggled = (flags: number): number =>
      option === 0 ? flags | CLIENT.MULTI_STATEMENTS : flags & ~CLIENT.MULTI_STATEMENTS;
    client.credentials = { ...client.credentials, capabilities: toggled(client.credentials.capabilities) };
    lease.server.capabilities = toggled(lease.server.capabilities);
  }

  /** A wait that runs out or is cancelled leaves the session as it was. */
  async #attach(traits: Traits | undefined): Promise<Lease> {
    const client = this.#client;
    const reads = traits !== undefined && traits.reads.length > 0;
    if (reads) await client.lease?.claim();
    const gone = reads && client.session.diagnostics.lostFor(traits);
    if (gone) throw new Refused(lost(gone));
    try {
      return await client.attach({ isBrief: traits?.isBrief ?? false, mayYield: !reads });
    } catch (error) {
      const hasWaited = error instanceof SqlError && WAIT_ERRORS.includes(error.errno) && !client.lease;
      throw hasWaited ? new Refused(error) : error;
    }
  }

  /** Sends a statement's text, and returns the traits of all of it. */
  async #send(head: Head, { server }: Lease, start: string, first: Traits): Promise<Traits> {
    const { session, wire } = this.#client;
    let traits = first;
    const long =
      head.rest > 0 && new LongStatement(!(session.transaction.status & STATUS.NO_BACKSLASH_ESCAPES));
    if (long) long.codeIn(start);
    await relayCommand(head, head.payload, wire, server.wire, (piece) => {
      traits = withPiece(traits, long ? long.codeIn(piece.toString('latin1')) : '');
      const gone = session.diagnostics.lostFor(traits);
      // the server has a part of it already, and drops that with the connection
      if (gone) throw lost(gone);
    });
    session.begins(traits);
    return traits;
  }

  async #pass(head: Head, payload: Buffer, lease: Lease): Promise<Response> {
    await relayCommand(head, payload, this.#client.wire, lease.server.wire);
    const response = await this.#respond(head, lease);
    this.#client.session.ran(undefined, response);
    return response;
  }

  async #respond(
    { payload }: Head,
    { server }: Lease,
    listener: Listener = this.#client.session,
  ): Promise<Response> {
    const response = new Response(SHAPES.get(payload[0] ?? 0) ?? 'result', server.capabilities, listener);
    await relayResponse(response, server.wire, this.#client.wire, this.#client.session.writeTimeoutMs);
    return response;
  }

  #statementIn({ payload }: Head): Statement | undefined {
    return this.#client.session.statements.get(new Reader(payload, 1).int(4));
  }

  async #withServerId({ payload }: Head, { server, session }: Lease, statement: Statement): Promise<void> {
    const error = statement.serverId === undefined && (await prepareAgain(server, session, statement));
    if (error) throw new Refused(error);
    payload.writeUInt32LE(statement.serverId ?? 0, 1);
  }
}
