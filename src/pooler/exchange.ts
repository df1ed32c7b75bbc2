/** The steps of one command that goes to the server. */
import type { Client } from './client.ts';
import { ERRNO, lost } from './errors.ts';
import type { Lease } from './lease.ts';
import { SHAPES } from './protocol/commands.ts';
import { COM } from './protocol/constants.ts';
import { SqlError } from './protocol/replies.ts';
import { type Listener, Response } from './protocol/response.ts';
import { type Head, relayCommand, relayResponse } from './relay.ts';
import { LongStatement } from './session/long-statement.ts';
import type { Session } from './session/session.ts';
import { type Traits, withPiece } from './session/traits.ts';

/** The command has not run, and the session goes on. */
export class Refused extends Error {
  override readonly name = 'Refused';
  readonly error: SqlError;

  constructor(error: SqlError) {
    super(error.message);
    this.error = error;
  }
}

/** A wait that runs out or is cancelled leaves the session as it was. */
const WAIT_ERRORS: readonly number[] = [
  ERRNO.TOO_MANY_CONNECTIONS,
  ERRNO.INTERRUPTED,
  ERRNO.USER_LIMIT,
  ERRNO.TOO_MANY_OF_USER,
];

/** `traits`: of the command's statement, if it has one. */
export async function attach(client: Client, traits: Traits | undefined): Promise<Lease> {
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

/** Sends a statement whose head has the text `start`, and returns the traits of all of it. */
export async function sendText(
  { session, wire }: Client,
  { server }: Lease,
  head: Head,
  start: string,
  first: Traits,
): Promise<Traits> {
  let traits = first;
  const long = head.rest > 0 ? new LongStatement(session.backslashEscapes ?? true) : undefined;
  long?.codeIn(start);
  await relayCommand(head, head.payload, wire, server.wire, (piece) => {
    traits = withPiece(traits, long?.codeIn(piece.toString('latin1')) ?? '');
    const gone = session.diagnostics.lostFor(traits);
    // the server has a part of it already, and drops that with the connection
    if (gone) throw lost(gone);
  });
  session.begins(traits);
  return traits;
}

export async function respond(
  { session, wire }: Client,
  { server }: Lease,
  { payload }: Head,
  listener: Listener = session,
): Promise<Response> {
  const response = new Response(SHAPES.get(payload[0] ?? 0) ?? 'result', server.capabilities, listener);
  await relayResponse(response, server.wire, wire, session.writeTimeoutMs);
  return response;
}

/** Their answers repeat the number of warnings of the command before, which may have been the pooler's. */
const REPEAT_COUNT: readonly number[] = [COM.PING, COM.INIT_DB, COM.SET_OPTION];

const withOwnCount = (session: Session): Listener => ({
  ended: (ending) => session.ended(ending),
  shown: (ok) => session.shown(ok),
  warnings: session.diagnostics.count,
});

/** Sends `payload` in place of the head's own, and relays the response. */
export async function exchange(
  client: Client,
  lease: Lease,
  head: Head,
  payload: Buffer,
  traits?: Traits,
): Promise<Response> {
  if (traits) client.session.begins(traits);
  await relayCommand(head, payload, client.wire, lease.server.wire);
  const listener = REPEAT_COUNT.includes(payload[0] ?? 0) ? withOwnCount(client.session) : client.session;
  const response = await respond(client, lease, head, listener);
  client.session.ran(traits, response);
  return response;
}
