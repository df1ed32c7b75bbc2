/**
 * The steps that forward a client's command: getting a server connection, sending the command and relaying
 * the response.
 */
import type { Client } from './client-connection.ts';
import { killRefusalFor } from './client-id-range.ts';
import type { Lease } from './connection-lease.ts';
import { diagnosticsLost, ERRNO } from './errors.ts';
import { SHAPES } from './protocol/commands.ts';
import { COM } from './protocol/constants.ts';
import { SqlError } from './protocol/ok-error-and-row-packets.ts';
import { type Listener, ResponseStreamParser } from './protocol/response-stream-parser.ts';
import { type CommandHead, relayCommand, relayResponse } from './relay-packets.ts';
import { clearWarnings, restoreDiagnostics } from './save-and-restore-diagnostics.ts';
import { readCollation } from './save-and-restore-session.ts';
import type { Diagnostic, QueryReader, Traits } from './session/classify-statement.ts';
import type { Session } from './session/session.ts';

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
 * Gets a server connection for a command that runs no statement, but may prepare one with these traits.
 * Throws Refused if the wait fails.
 */
export async function acquireLease(client: Client, traits?: Traits): Promise<Lease> {
  try {
    const purpose = traits?.kill ? 'kill' : traits?.isControl ? 'control' : 'any';
    const lease = await client.attach({ purpose, mayYield: !traits?.kill && !traits?.reads.length });
    if (lease.session.diagnostics.needsRestoring) await restoreDiagnostics(lease.server, lease.session);
    return lease;
  } catch (error) {
    const hasWaited = error instanceof SqlError && WAIT_ERRORS.includes(error.errno) && !client.lease;
    throw hasWaited ? new Refused(error) : error;
  }
}

/**
 * Gets a server connection for a command. `traits` describes the SQL that the command runs, if any. Throws
 * Refused if the wait fails, or if the SQL reads a diagnostic that the pooler has overwritten.
 */
export async function acquireLeaseForCommand(client: Client, traits: Traits | undefined): Promise<Lease> {
  if (!traits) return acquireLease(client);
  const { session } = client;
  const reads = traits.reads.length > 0;
  session.diagnostics.areObsolete = !reads && !traits.hasCallOrExecute;
  const lease = await acquireLease(client, traits);
  if (traits.setsCollation && !reads && session.needsCollation) await readCollation(lease.server, session);
  const gone = reads && session.diagnostics.lostFor(traits);
  if (gone) throw new Refused(diagnosticsLost(gone));
  return lease;
}

/**
 * Text that is a syntax error wherever it begins, even if the query has changed sql_mode and the pooler has
 * misread its quotes. It leaves a string or a block comment unclosed. Its line break ends a line comment,
 * which would otherwise swallow the rest of the statement and let the beginning run.
 */
const INVALID_SQL = '\x01\n\x01';

/**
 * Forwards a COM_QUERY whose first part `reader` has read, and relays the response.
 *
 * A long query may turn out to read a lost diagnostic when the server already has its beginning, which cannot
 * be taken back. From that token on, the server is sent invalid bytes, so that it rejects the statement
 * without running it. The client gets the refusal in place of the syntax error.
 */
export async function forwardQuery(client: Client, head: CommandHead, reader: QueryReader): Promise<void> {
  const lease = await acquireLeaseForCommand(client, reader.traits);
  const { session, server } = lease;
  let lost: Diagnostic | undefined;
  await relayCommand(head, head.payload, client.wire, server.wire, (piece, isLast) => {
    if (lost) return void piece.fill(INVALID_SQL);
    lost = session.diagnostics.lostFor(reader.read(piece.toString('latin1'), isLast).traits);
    if (lost) piece.fill(INVALID_SQL, reader.readAt[lost]);
  });
  session.begins(reader.traits);
  const replaceError = (error: SqlError): SqlError | undefined =>
    lost && error.errno === ERRNO.SYNTAX ? diagnosticsLost(lost) : killRefusalFor(error);
  const response = await respond(client, lease, head, listening(session, { replaceError }));
  if (lost && response.results === 0) await clearWarnings(server, session);
  else session.ran(reader.traits, response);
}

export async function respond(
  { session, wire }: Client,
  { server }: Lease,
  { payload }: CommandHead,
  listener: Listener,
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

const listening = (session: Session, replacements: Listener): Listener => ({
  ended: (ending) => session.ended(ending),
  shown: (ok) => session.shown(ok),
  ...replacements,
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
  const listener = listening(client.session, {
    warnings: REPEAT_COUNT.includes(payload[0] ?? 0) ? client.session.diagnostics.count : undefined,
    // After a KILL in the form that the pooler translates, an unknown id is the true answer.
    replaceError: (error) => (traits && !traits.kill ? killRefusalFor(error) : undefined),
  });
  const response = await respond(client, lease, head, listener);
  client.session.ran(traits, response);
  return response;
}

/** Answers a statement that the pooler has carried out, and leaves the diagnostics as a server would. */
export async function answerWithOk(client: Client): Promise<void> {
  const { diagnostics } = client.session;
  await client.lease?.claim();
  if (client.lease && diagnostics.needsSaving) await clearWarnings(client.lease.server, client.session);
  diagnostics.replacedWarnings(false);
  diagnostics.count = 0;
  diagnostics.rowCount = 0;
  client.sendOk();
}
