/**
 * The commands with which the pooler saves a session's warnings, and sets FOUND_ROWS() and ROW_COUNT() back
 * after its own statements. Views and routines read these too, so they are restored whatever comes next.
 */
import { command } from './protocol/commands.ts';
import { COM } from './protocol/constants.ts';
import type { Listener } from './protocol/response-stream-parser.ts';
import type { Reply, ServerConnection } from './server-connection.ts';
import { savedWarnings } from './session/saved-warnings.ts';
import type { Session } from './session/session.ts';

/** Runs commands that overwrite the client's warnings, and saves those first. */
export async function runSavingWarnings(
  server: ServerConnection,
  { diagnostics }: Session,
  commands: readonly Buffer[],
  listener: Listener,
): Promise<Reply[]> {
  const saves = diagnostics.needsSaving ? [server.query('SHOW WARNINGS')] : [];
  // Strip the tracker data, because the saved response goes to the client later.
  const replies = await server.run([...saves, ...commands], {
    ...listener,
    shown: (ok) => ({ ...ok, changes: [] }),
  });
  const [shown] = replies.splice(0, saves.length);
  if (shown && !shown.response.error)
    diagnostics.savedWarnings = savedWarnings(Buffer.concat(shown.bytes), shown.rows.length);
  diagnostics.overwritten();
  return replies;
}

/** Clears the warnings on the server. Unlike DO 0, a mere comment leaves FOUND_ROWS() alone. */
export async function clearWarnings(server: ServerConnection, session: Session): Promise<void> {
  session.diagnostics.overwritten();
  await server.run([server.query('/* clear warnings */')], { ended: (ending) => session.ended(ending) });
}

/** Returns a SELECT that sets FOUND_ROWS(), which also counts the rows that an offset skips. */
const selectRows = (count: number): string =>
  count <= 1
    ? `SELECT 1 LIMIT ${count}`
    : `SELECT 1 FROM JSON_TABLE(_utf8mb4'[${'0,'.repeat(count - 1)}0]',_utf8mb4'$[*]' COLUMNS(n FOR ORDINALITY)) t LIMIT ${count - 1},1`;

/**
 * Restores FOUND_ROWS() and ROW_COUNT() as far as possible. The commands in `first` are sent ahead in the
 * same round trip, and their replies are returned.
 */
export async function restoreDiagnostics(
  server: ServerConnection,
  session: Session,
  first: readonly Buffer[] = [],
): Promise<Reply[]> {
  const { diagnostics } = session;
  const { foundRowsToRestore, rowCount } = diagnostics;
  const commands = [...first];
  if (foundRowsToRestore !== undefined) commands.push(server.query(selectRows(foundRowsToRestore)));
  // An OK packet sets ROW_COUNT() to 0, and a result set to -1. These two commands change nothing else.
  if (rowCount === 0) commands.push(command(COM.PING));
  else if (foundRowsToRestore === undefined) commands.push(server.query('SHOW WARNINGS LIMIT 0'));
  const replies = await server.run(
    commands,
    first.length > 0 ? {} : { ended: (ending) => session.ended(ending) },
  );
  diagnostics.foundRowsToRestore = undefined;
  diagnostics.serverRowCount = replies.at(-1)?.response.rowCount;
  // A limit of the session, such as max_join_size, can make the SELECT fail.
  if (foundRowsToRestore && replies[first.length]?.response.error) {
    diagnostics.readFoundRows(Number.NaN);
    await restoreDiagnostics(server, session);
  }
  return replies.slice(0, first.length);
}
