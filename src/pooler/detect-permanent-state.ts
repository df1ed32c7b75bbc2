/**
 * Detects the session state that survives COM_RESET_CONNECTION and COM_CHANGE_USER: a resource group, and the
 * optimizer's traces. A server connection that may have either serves no further client.
 */
import { command } from './protocol/commands.ts';
import { COM } from './protocol/constants.ts';
import type { Listener } from './protocol/response-stream-parser.ts';
import type { ServerConnection } from './server-connection.ts';
import { selectOf } from './session/restorable-variables.ts';
import type { Session } from './session/session.ts';

/** An ordinary account cannot read its own resource group, but it can read how often it has set one. */
const GROUP_CHANGES = "SHOW SESSION STATUS LIKE 'Com_set_resource_group'";

/**
 * Brings `session.permanentPin` up to date, and may overwrite the session's diagnostics. It must run before a
 * reset, which clears the evidence. SHOW STATUS is slow, so it runs only after a CALL or EXECUTE.
 */
export async function detectPermanentState(server: ServerConnection, session: Session): Promise<void> {
  if (session.permanentPin || !(session.hasUncheckedCall || session.transaction.needsPing)) return;
  const listener: Listener = { ended: (ending) => session.ended(ending) };
  const count = session.hasUncheckedCall ? [server.query(GROUP_CHANGES)] : [];
  // The response to the ping reports the variables that a failed statement has changed.
  const [, counted] = await server.run([command(COM.PING), ...count], listener);
  session.hasUncheckedCall = false;
  if (!counted) return;
  const changes = counted.rows[0]?.[1] ?? (await countWithoutLimits(server));
  if (/[1-9]/.test(changes ?? '1')) session.permanentPin = 'role';
}

/**
 * Reads the counter in a session whose sql_select_limit or max_join_size has hidden it. SHOW takes no hint
 * and no LIMIT, so the limits are lifted for that statement. Returns undefined if the counter stays unknown.
 */
async function countWithoutLimits(server: ServerConnection): Promise<string | undefined> {
  const [read] = await server.run([server.query(selectOf(['@@sql_select_limit', '@@sql_big_selects']))]);
  const [limit, allowsBig] = read?.rows[0] ?? [];
  if (!limit || !allowsBig) return undefined;
  const set = (rows: string, big: string): Buffer =>
    server.query(`SET SESSION sql_select_limit=${rows},sql_big_selects=${big}`);
  const [, counted, restored] = await server.run([
    set('1', '1'),
    server.query(GROUP_CHANGES),
    set(limit, allowsBig),
  ]);
  if (restored?.response.error) throw restored.response.error;
  return counted?.rows[0]?.[1] ?? undefined;
}
