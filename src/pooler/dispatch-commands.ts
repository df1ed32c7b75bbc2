/** Reads the commands of a client that has logged in, and dispatches each to its handler. */
import type { Client } from './client-connection.ts';
import type { Clients } from './client-ids-and-kill.ts';
import { detectPermanentState } from './detect-permanent-state.ts';
import { tooManyLongStatements, unknownCommand } from './errors.ts';
import { acquireLeaseForCommand, forwardCommand, forwardQuery, Refused } from './forward-command.ts';
import { closeStatement, prepare, sendLongData, useStatement } from './prepared-statement-commands.ts';
import { packet, Reader } from './protocol/bytes.ts';
import { SHAPES, sqlIn } from './protocol/commands.ts';
import { CLIENT, COM } from './protocol/constants.ts';
import { type CommandHead, readHead, relayRest } from './relay-packets.ts';
import { QueryReader } from './session/classify-statement.ts';
import { answerFrom } from './session/saved-warnings.ts';

/** The memory that the socket of a waiting client uses to buffer a long command, as measured with TLS. */
const LONG_COMMAND_BYTES = 400 * 1024;

/**
 * Returns the command loop for a client. The loop runs until the client quits, and throws any error that ends
 * the session. `budgetBytes` limits the memory that all clients together use for buffering long commands.
 */
export function servingCommands(clients: Clients, budgetBytes: number): (client: Client) => Promise<void> {
  let longBytes = 0;

  async function dispatchLong(client: Client, head: CommandHead, handler: Handler): Promise<void> {
    // Only a query or a prepare can be refused without ending the session. Dropping a prepared statement's
    // parameter data or types would corrupt its next execution.
    const keepsSession = head.payload[0] === COM.QUERY || head.payload[0] === COM.PREPARE;
    if (longBytes >= budgetBytes && !client.lease)
      throw keepsSession ? new Refused(tooManyLongStatements()) : tooManyLongStatements();
    longBytes += LONG_COMMAND_BYTES;
    await handler(client, head, clients).finally(() => {
      longBytes -= LONG_COMMAND_BYTES;
    });
  }

  async function dispatch(client: Client, head: CommandHead, pauseMs: number): Promise<void> {
    const code = head.payload[0] ?? 0;
    const handler = HANDLERS.get(code) ?? forward;
    // A ping does not reset the idle time, so that an application pool's pings do not keep a Mysql awake.
    const idleSince = code === COM.PING ? client.lease?.idleSince : undefined;
    try {
      await (head.rest > 0 ? dispatchLong(client, head, handler) : handler(client, head, clients));
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      await relayRest(head, client.wire);
      client.wire.send(error.error.payload);
    }
    client.lease?.markIdle(idleSince ?? performance.now(), pauseMs);
  }

  return async (client) => {
    for (const { wire } = client; ;) {
      if (wire.isFull) await wire.drained(client.session.writeTimeoutMs);
      const respondedAt = performance.now();
      const head = await readHead(wire);
      if (head.payload[0] === COM.QUIT) return;
      await dispatch(client, head, performance.now() - respondedAt);
    }
  };
}

type Handler = (client: Client, head: CommandHead, clients: Clients) => Promise<unknown>;

const query: Handler = async (client, head, clients) => {
  const { session, credentials, wire } = client;
  const sql = sqlIn(head.payload, credentials.capabilities);
  const reader = new QueryReader(session.dialect).read(sql, head.rest === 0);
  const { kill, showWarnings } = reader.traits;
  if (kill) return clients.kill(client, head, kill);
  if (showWarnings) await client.lease?.claim();
  const { diagnostics } = session;
  if (!showWarnings || !diagnostics.savedWarnings) return forwardQuery(client, head, reader);
  diagnostics.count = 0;
  diagnostics.rowCount = -1;
  const payloads = answerFrom(diagnostics.savedWarnings, showWarnings);
  return wire.write(Buffer.concat(payloads.map((payload) => packet(wire.sequence++, payload))));
};

const ping: Handler = async (client, head) => {
  await client.lease?.claim();
  if (client.lease) return forwardCommand(client, client.lease, head, head.payload);
  await relayRest(head, client.wire);
  client.session.diagnostics.rowCount = 0;
  return client.sendOk(client.session.diagnostics.count);
};

const forward: Handler = async (client, head) => {
  const [code = 0, option] = head.payload;
  if (!SHAPES.has(code)) throw new Refused(unknownCommand());
  const lease = await acquireLeaseForCommand(client, undefined);
  if (code === COM.RESET_CONNECTION) await detectPermanentState(lease.server, lease.session);
  const { error } = await forwardCommand(client, lease, head, head.payload);
  if (!error && code === COM.RESET_CONNECTION) await client.resetSession(lease);
  if (error || code !== COM.SET_OPTION) return;
  const toggled = (flags: number): number =>
    option === 0 ? flags | CLIENT.MULTI_STATEMENTS : flags & ~CLIENT.MULTI_STATEMENTS;
  client.credentials = { ...client.credentials, capabilities: toggled(client.credentials.capabilities) };
  lease.server.capabilities = toggled(lease.server.capabilities);
};

/** Wraps a handler that must parse the whole command, so that a command longer than HEAD_BYTES is refused. */
const short =
  (handler: Handler): Handler =>
  (client, head, clients) =>
    head.rest === 0 ? handler(client, head, clients) : Promise.reject(new Refused(unknownCommand()));

const HANDLERS: ReadonlyMap<number, Handler> = new Map<number, Handler>([
  [COM.QUERY, query],
  [COM.PING, ping],
  [COM.PREPARE, prepare],
  [COM.EXECUTE, useStatement],
  [COM.FETCH, useStatement],
  [COM.RESET_STATEMENT, useStatement],
  [COM.LONG_DATA, sendLongData],
  [COM.CLOSE, closeStatement],
  [COM.CHANGE_USER, short((client, { payload }) => client.changeUser(payload))],
  [
    COM.PROCESS_KILL,
    short((client, head, clients) =>
      clients.kill(client, head, { id: new Reader(head.payload, 1).int(4), isQuery: false }),
    ),
  ],
]);
