/**
 * The steps that forward a client's command: getting a server connection, sending the command and relaying
 * the response.
 */
import type { Client } from './client-connection.ts';
import type { Lease } from './connection-lease.ts';
import { diagnosticsLost, ERRNO } from './errors.ts';
import { SHAPES } from './protocol/commands.ts';
import { COM } from './protocol/constants.ts';
import { SqlError } from './protocol/ok-error-and-row-packets.ts';
import { type Listener, ResponseStreamParser } from './protocol/response-stream-parser.ts';
import { type CommandHead, relayCommand, relayResponse } from './relay-packets.ts';
import { type Traits, traitsAfterChunk } from './session/classify-statement.ts';
import type { Session } from './session/session.ts';
import { LiteralStripper } from './session/strip-literals-from-streamed-sql.ts';

/**
 * The pooler has refused a command without running it. The client gets `error`, and its session continues.
 */
export class Refused extends Error {
  override readonly name = 'Refused';
  readonly error: SqlError;

  constructor(error: SqlError) {
    super(error.message);
    this.error = error;
  }
}

/**
 * The errors with which a wait for a server connection times out or is cancelled. They fail the command but
 * leave the session usable.
 */
const WAIT_ERRORS: readonly number[] = [
  ERRNO.TOO_MANY_CONNECTIONS,
  ERRNO.INTERRUPTED,
  ERRNO.USER_LIMIT,
  ERRNO.TOO_MANY_OF_USER,
];

/**
 * Gets a server connection for a command. `traits` describes the command's SQL statement, if it has one.
 * Throws Refused if the wait fails, or if the statement reads a value that the pooler has overwritten, such
 * as ROW_COUNT().
 */
export async function acquireLeaseForCommand(client: Client, traits: Traits | undefined): Promise<Lease> {
  const reads = traits !== undefined && traits.reads.length > 0;
  if (reads) await client.lease?.claim();
  const gone = reads && client.session.diagnostics.lostFor(traits);
  if (gone) throw new Refused(diagnosticsLost(gone));
  try {
    if (traits?.kill) return await client.attach({ purpose: 'kill', mayYield: false });
    return await client.attach({ purpose: traits?.isControl ? 'control' : 'any', mayYield: !reads });
  } catch (error) {
    const hasWaited = error instanceof SqlError && WAIT_ERRORS.includes(error.errno) && !client.lease;
    throw hasWaited ? new Refused(error) : error;
  }
}

/**
 * Streams an SQL statement to the server, and returns its traits: the properties that matter for pooling,
 * such as whether it reads ROW_COUNT(). `start` is the SQL that has been read so far, and `first` has the
 * traits of that part.
 */
export async function sendText(
  { session, wire }: Client,
  { server }: Lease,
  head: CommandHead,
  start: string,
  first: Traits,
): Promise<Traits> {
  let traits = first;
  const long = head.rest > 0 ? new LiteralStripper(session.backslashEscapes ?? true) : undefined;
  long?.codeIn(start);
  await relayCommand(head, head.payload, wire, server.wire, (piece) => {
    traits = traitsAfterChunk(traits, long?.codeIn(piece.toString('latin1')) ?? '');
    const gone = session.diagnostics.lostFor(traits);
    // This error ends the session. The server already has part of the statement, and discards it when the
    // connection closes.
    if (gone) throw diagnosticsLost(gone);
  });
  session.begins(traits);
  return traits;
}

export async function respond(
  { session, wire }: Client,
  { server }: Lease,
  { payload }: CommandHead,
  listener: Listener = session,
): Promise<ResponseStreamParser> {
  const response = new ResponseStreamParser(
    SHAPES.get(payload[0] ?? 0) ?? 'result',
    server.capabilities,
    listener,
  );
  await relayResponse(response, server.wire, wire, session.writeTimeoutMs);
  return response;
}

/**
 * The commands whose response repeats the warning count of the previous command. That may have been one of
 * the pooler's own, so the count is replaced with the client's.
 */
const REPEAT_COUNT: readonly number[] = [COM.PING, COM.INIT_DB, COM.SET_OPTION];

const withOwnCount = (session: Session): Listener => ({
  ended: (ending) => session.ended(ending),
  shown: (ok) => session.shown(ok),
  warnings: session.diagnostics.count,
});

/**
 * Forwards a command to the server and relays the response. `payload` replaces the part of the command that
 * has already been read.
 */
export async function forwardCommand(
  client: Client,
  lease: Lease,
  head: CommandHead,
  payload: Buffer,
  traits?: Traits,
): Promise<ResponseStreamParser> {
  if (traits) client.session.begins(traits);
  await relayCommand(head, payload, client.wire, lease.server.wire);
  const listener = REPEAT_COUNT.includes(payload[0] ?? 0) ? withOwnCount(client.session) : client.session;
  const response = await respond(client, lease, head, listener);
  client.session.ran(traits, response);
  return response;
}
