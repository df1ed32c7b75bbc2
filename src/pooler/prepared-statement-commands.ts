/**
 * Handles the commands for prepared statements (COM_STMT_*). After a client has moved to another server
 * connection, each statement is prepared there again at its first use.
 */
import type { Client } from './client-connection.ts';
import type { Clients } from './client-ids-and-kill.ts';
import type { Lease } from './connection-lease.ts';
import { notSupported, tooManyStatements } from './errors.ts';
import { acquireLease, acquireLeaseForCommand, forwardCommand, Refused, respond } from './forward-command.ts';
import { int, packet, Reader } from './protocol/bytes.ts';
import { COM, FULL_PACKET_BYTES } from './protocol/constants.ts';
import type { SqlError } from './protocol/ok-error-and-row-packets.ts';
import { type CommandHead, relayCommand, relayRest } from './relay-packets.ts';
import { clearWarnings, restoreDiagnostics, runSavingWarnings } from './save-and-restore-diagnostics.ts';
import { prepareAgain, readTrackers } from './save-and-restore-session.ts';
import { QueryReader } from './session/classify-statement.ts';
import { type Statement, withRecordedTypes } from './session/prepared-statements.ts';

const idIn = ({ payload }: CommandHead): number => new Reader(payload, 1).int(4);

export async function prepare(client: Client, head: CommandHead): Promise<void> {
  const { session } = client;
  if (session.statements.isFull) throw new Refused(tooManyStatements());
  const sql = head.payload.toString('latin1', 1);
  const reader = new QueryReader(session.dialect).read(sql, head.rest === 0);
  const lease = await acquireLease(client, reader.traits);
  // A routine may have changed a variable before it failed, and the statement must remember the new value.
  if (session.transaction.needsPing) await readTrackers(lease.server, session);
  await relayCommand(head, head.payload, client.wire, lease.server.wire, (piece, isLast) =>
    reader.read(piece.toString('latin1'), isLast),
  );
  const { traits } = reader;
  const text = { sql: head.rest > 0 ? undefined : sql, traits };
  const response = await respond(client, lease, head, {
    prepared: (id, parameters) => session.statements.add(text, session.context, id, parameters),
  });
  session.ran(undefined, response);
  session.diagnostics.replacedWarnings(response.error !== undefined || response.warnings > 0);
}

/**
 * Forwards COM_STMT_EXECUTE, COM_STMT_FETCH or COM_STMT_RESET, with the statement id translated to the
 * server's.
 */
export async function useStatement(client: Client, head: CommandHead, clients: Clients): Promise<void> {
  const { statements } = client.session;
  const [code = 0] = head.payload;
  const statement = statements.get(idIn(head));
  if (!statement) return useUnknown(client, head);
  const traits = code === COM.EXECUTE ? statement.text.traits : undefined;
  if (traits?.kill && head.rest === 0) return clients.kill(client, head, traits.kill);
  const binding = traits && statements.recordTypes(statement, head.payload, client.credentials.capabilities);
  try {
    const lease = await acquireLeaseForCommand(client, traits);
    const error = await putServerId(head, lease, statement);
    if (error) client.session.failedToPrepare(statement, error);
    if (error) throw new Refused(error);
    const payload = withRecordedTypes(statement, head.payload, binding);
    if (payload !== head.payload && payload.length + head.rest >= FULL_PACKET_BYTES)
      throw new Refused(notSupported('an execution of over 16 MB must send the types of its parameters'));
    if (binding) statement.hasSentTypes = true;
    statements.recordResponse(statement, code, await forwardCommand(client, lease, head, payload, traits));
  } catch (error) {
    if (error instanceof Refused && client.lease) await resetRefused(client.lease, statement);
    throw error;
  }
}

/** Discards a statement's long data and cursor on the server, as the refused execution would have. */
async function resetRefused({ server, session }: Lease, statement: Statement): Promise<void> {
  if (statement.serverId === undefined || !session.statements.isTied(statement)) return;
  const reset = Buffer.concat([int(1, COM.RESET_STATEMENT), int(4, statement.serverId)]);
  const [reply] = await server.run([reset], { ended: (ending) => session.ended(ending) });
  session.diagnostics.serverRowCount = undefined;
  if (reply) session.statements.recordResponse(statement, COM.RESET_STATEMENT, reply.response);
}

/**
 * Forwards a command with an unknown statement id, so that the server raises the error and lists it in SHOW
 * WARNINGS. If the id happens to be valid on the server, it is replaced with 0, which never is.
 */
async function useUnknown(client: Client, head: CommandHead): Promise<void> {
  const lease = await acquireLeaseForCommand(client, undefined);
  if (client.session.statements.all().some(({ serverId }) => serverId === idIn(head)))
    head.payload.writeUInt32LE(0, 1);
  await forwardCommand(client, lease, head, head.payload);
}

/**
 * Forwards COM_STMT_SEND_LONG_DATA. The command has no response that could carry an error, so any failure
 * ends the session.
 */
export async function sendLongData(client: Client, head: CommandHead): Promise<void> {
  const { statements } = client.session;
  const statement = statements.get(idIn(head));
  if (!statement) return relayRest(head, client.wire);
  const lease = await client.attach({ purpose: 'any', mayYield: statement.text.traits.reads.length === 0 });
  const error = await putServerId(head, lease, statement);
  if (error) throw error;
  statements.tie(statement, 'long-data', true);
  await relayCommand(head, head.payload, client.wire, lease.server.wire);
}

export async function closeStatement(client: Client, head: CommandHead): Promise<void> {
  const { statements } = client.session;
  await client.lease?.claim();
  const serverId = statements.get(idIn(head))?.serverId;
  statements.close(idIn(head));
  if (serverId !== undefined)
    client.lease?.server.wire.write(packet(0, Buffer.concat([int(1, COM.CLOSE), int(4, serverId)])));
  await relayRest(head, client.wire);
}

/**
 * Writes the server's id of the statement into the command, first preparing the statement on this connection
 * if necessary. Returns the error if it cannot be prepared.
 */
async function putServerId(
  { payload }: CommandHead,
  { server, session }: Lease,
  statement: Statement,
): Promise<SqlError | undefined> {
  if (statement.serverId === undefined) {
    // Preparing replaces the warnings. Of the commands that use a statement, only an execution does so too.
    const keepsWarnings = payload[0] !== COM.EXECUTE;
    if (keepsWarnings && session.diagnostics.needsSaving)
      await runSavingWarnings(server, session, [], { ended: (ending) => session.ended(ending) });
    const error = await prepareAgain(server, session, statement);
    if (error) return error;
    if (payload[0] === COM.RESET_STATEMENT) await clearWarnings(server, session);
    if (session.diagnostics.needsRestoring) await restoreDiagnostics(server, session);
  }
  payload.writeUInt32LE(statement.serverId ?? 0, 1);
  return undefined;
}
