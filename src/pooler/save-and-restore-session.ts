/**
 * The SQL that the pooler itself runs in a client's session, so that server connections can be handed from
 * one client to another. It sets up session tracking, probes whether the session can leave its connection,
 * and restores it on another one.
 */
import { PIN_REASONS, type PinReason } from '../api/pooler-report.ts';
import { PROBE } from '../mysql/pooler/procedure-names.ts';
import { needsTls, notSupported } from './errors.ts';
import { command } from './protocol/commands.ts';
import { COM } from './protocol/constants.ts';
import { lastCollationIn, type ResultEndPacket, type SqlError } from './protocol/ok-error-and-row-packets.ts';
import type { Reply, ServerConnection } from './server-connection.ts';
import type { Statement } from './session/prepared-statements.ts';
import {
  assignments,
  type Context,
  contextColumns,
  contextIn,
  differing,
  selectOf,
} from './session/restorable-variables.ts';
import type { Session } from './session/session.ts';

const TRACK =
  "session_track_system_variables='*',session_track_schema=ON,session_track_transaction_info='CHARACTERISTICS'";
const IS_TRACKED =
  "(@@session_track_system_variables='*' AND @@session_track_schema AND @@session_track_transaction_info='CHARACTERISTICS')";
/**
 * An SQL expression for the active roles. It normalises the quotes, which CURRENT_ROLE() chooses by sql_mode.
 */
const ROLE = `REPLACE(CURRENT_ROLE(),'"','\`')`;
const AT_LOGIN = [
  ROLE,
  '@@max_user_connections',
  '@@require_secure_transport',
  "@@init_connect<>''",
  '@@session_track_system_variables',
  '@@session_track_schema',
  "@@session_track_transaction_info<>'OFF'",
];
const AT_PROBE = [ROLE, 'LAST_INSERT_ID()', IS_TRACKED];
const MAX_WARNINGS_BYTES = 16 * 1024;

const set = (server: ServerConnection, all: readonly string[]): Buffer =>
  server.query(`SET SESSION ${all.join(',')}`);
const select = (server: ServerConnection, own: readonly string[], { carried }: Session): Buffer =>
  server.query(selectOf([...own, ...contextColumns(carried)]));
const firstError = (replies: readonly Reply[]) =>
  replies.find(({ response }) => response.error)?.response.error;

function contextOf(
  reply: Reply | undefined,
  ownColumns: number,
  carried: readonly string[],
): Context | undefined {
  const row = reply?.rows[0];
  return row && contextIn(row.slice(ownColumns), carried, lastCollationIn(Buffer.concat(reply.bytes)));
}

/**
 * On MySQL 5.x, which has no CURRENT_ROLE(), replaces the first expression of a select list with 'NONE'. The
 * first expression must be the one for the active roles.
 */
const forVersion = (server: ServerConnection, columns: readonly string[]): readonly string[] =>
  server.greeting?.version.startsWith('5.') ? columns.with(0, "'NONE'") : columns;

/**
 * Reads a session's initial state and turns on the session trackers, after a login or a reset. Returns the
 * account's max_user_connections, where 0 means no limit.
 */
export async function startSessionTracking(
  server: ServerConnection,
  session: Session,
  hasTls: boolean,
): Promise<number> {
  const replies = await server.run([
    select(server, forVersion(server, AT_LOGIN), session),
    // This query and the SET leave FOUND_ROWS() and ROW_COUNT() at 0, as in a new session.
    server.query('SELECT 1 LIMIT 0'),
    set(server, [TRACK]),
  ]);
  const row = replies[0]?.rows[0] ?? [];
  const [role, limit, requiresTls, hasInitConnect, variables, hasSchema, hasTransactions] = row;
  if (!hasTls && requiresTls !== '0') throw requiresTls ? needsTls() : firstError(replies);
  const context = contextOf(replies[0], AT_LOGIN.length, session.carried);
  // Keep the client on this server connection if its session state cannot be read, because it could not be
  // restored on another. This happens with an expired password, which allows only a password change.
  if (!context || firstError(replies)) session.lastingPin = 'no-probe';
  // Keep the client on this server connection. The server runs init_connect only for a new connection, so its
  // effects would be missing on a reused one.
  if (hasInitConnect === '1') session.lastingPin = 'init-connect';
  session.context = context ?? session.context;
  session.role = role ?? '';
  session.transaction.status = replies.at(-1)?.response.status ?? 0;
  session.tracking = {
    variables: variables ?? '',
    hasSchema: hasSchema === '1',
    hasTransactions: hasTransactions === '1',
  };
  return Number(limit ?? 0);
}

/**
 * Checks whether a session can leave its server connection. Returns the reason why it must stay, or undefined
 * once `session` holds all the state needed to restore it elsewhere.
 */
export async function probe(server: ServerConnection, session: Session): Promise<PinReason | undefined> {
  const { transaction, diagnostics } = session;
  diagnostics.lose('row-count');
  if (transaction.needsPing) {
    const [ping] = await server.run([command(COM.PING)], { ended: (ending) => session.ended(ending) });
    diagnostics.count ??= ping?.response.warnings;
  }
  const known = session.lastingPin ?? transaction.hold;
  if (known) return known;

  const saves = diagnostics.needsSaving ? [server.query('SHOW WARNINGS')] : [];
  const { carried } = session;
  diagnostics.lose('found-rows', 'warnings');
  const replies = await server.run(
    [...saves, server.query(`CALL ${PROBE}()`), select(server, forVersion(server, AT_PROBE), session)],
    {
      ended: (ending) => session.ended(withoutProbesOwn(ending)),
      // Strip the tracker data, because the saved response to SHOW WARNINGS may later go to the client
      // verbatim.
      shown: (ok) => ({ ...ok, changes: [] }),
    },
  );
  if (saves.length > 0) diagnostics.savedWarnings = saved(replies.shift());
  // If the responses have revealed that the client changed another variable, the SELECT above did not include
  // it, so read the variables again.
  if (session.carried !== carried)
    replies.splice(1, 1, ...(await server.run([select(server, AT_PROBE, session)])));
  await clearWarnings(server, replies);
  return firstError(replies)
    ? 'no-probe'
    : (session.lastingPin ?? transaction.hold ?? verdict(session, replies));
}

const withoutProbesOwn = (ending: ResultEndPacket): ResultEndPacket =>
  ending.changes
    ? { ...ending, changes: ending.changes.filter(({ subject }) => subject !== 'binlog_format') }
    : ending;

function saved(reply: Reply | undefined): Buffer | undefined {
  const bytes = Buffer.concat(reply?.bytes ?? []);
  return reply && !reply.response.error && bytes.length <= MAX_WARNINGS_BYTES ? bytes : undefined;
}

function verdict(session: Session, [called, selected]: readonly Reply[]): PinReason | undefined {
  const [found] = called?.rows[0] ?? [];
  if (found !== '') return found && Object.hasOwn(PIN_REASONS, found) ? (found as PinReason) : 'no-probe';
  const [role, lastInsertId, isTracked] = selected?.rows[0] ?? [];
  const context = contextOf(selected, AT_PROBE.length, session.carried);
  if (isTracked !== '1' || !context || !lastInsertId) return 'system-variable';
  if (role !== session.role) return 'role';
  session.lastInsertId = lastInsertId;
  session.readContext(context);
  const needsNoDatabase = session.statements.all().some((one) => one.context.database === '');
  return needsNoDatabase && context.database !== '' ? 'prepared-statement' : undefined;
}

/**
 * Clears any warnings or errors that the pooler's own statements have left, so that the client does not see
 * them.
 */
async function clearWarnings(
  server: ServerConnection,
  replies: readonly Reply[],
  mayHaveMore = false,
): Promise<void> {
  const last = replies.at(-1)?.response;
  if (mayHaveMore || last?.error || last?.warnings) await server.run([server.query('DO 0')]);
}

/**
 * Rereads the session's current database and system variables. This is needed before preparing a statement if
 * a session tracker has reported a change.
 */
export async function refreshContext(server: ServerConnection, session: Session): Promise<void> {
  session.diagnostics.lose('row-count', 'found-rows');
  const { carried } = session;
  const [reply] = await server.run([select(server, [], session)], {
    ended: (ending) => session.ended(ending),
  });
  const context = contextOf(reply, 0, carried);
  if (context && carried === session.carried) session.readContext(context);
  else session.lastingPin ??= 'system-variable';
}

/**
 * True if the database name is printable ASCII. Only such a name is safe in a login packet, which uses the
 * client's character set, whereas `Context` holds the name in UTF-8.
 */
export const isPrintableAscii = (database: string): boolean => /^[ -~]*$/.test(database);

const use = (server: ServerConnection, database: string): Buffer[] => [
  set(server, ["character_set_client='utf8mb4'"]),
  command(COM.INIT_DB, database),
];

/**
 * Restores a session's database, variables and LAST_INSERT_ID() on a connection that has just logged in. If
 * the database has an ASCII name, the login must already have selected it.
 */
export async function restore(server: ServerConnection, session: Session): Promise<void> {
  const { context, statements, lastInsertId } = session;
  const replies = await server.run([
    ...(isPrintableAscii(context.database) ? [] : use(server, context.database)),
    set(server, [TRACK, ...assignments(context), `last_insert_id=${lastInsertId}`]),
  ]);
  const error = firstError(replies);
  if (error) throw error;
  // Prepare the statements that read diagnostics now. Preparing them at first use would clear the warnings
  // that they are meant to read.
  const early = [...statements.all().filter((one) => one.text.traits.reads.length > 0)];
  for (const one of early) await prepareAgain(server, session, one);
  await clearWarnings(server, replies, early.length > 0);
}

/**
 * Prepares a client's statement on its current server connection, with the database and variables under which
 * it was first prepared. Returns the error if that fails, for example because a table has since been dropped.
 */
export async function prepareAgain(
  server: ServerConnection,
  session: Session,
  statement: Statement,
): Promise<SqlError | undefined> {
  if (session.isContextStale) await refreshContext(server, session);
  const then = statement.context;
  const now = session.context;
  if (session.isContextStale || (then.database !== now.database && !(then.database && now.database)))
    return notSupported(
      'the statement cannot be prepared again in its original database and settings. Prepare it anew',
    );
  const moves = then.database !== now.database;
  const names = [...differing(then, now), ...(moves ? ['character_set_client'] : [])];
  const enter = (context: Context): Buffer[] => [
    ...(moves ? use(server, context.database) : []),
    ...(names.length > 0 ? [set(server, assignments(context, names))] : []),
  ];
  const prepared = (id: number): number => {
    statement.serverId = id;
    return id;
  };
  const there = names.length > 0 ? firstError(await server.run(enter(then))) : undefined;
  const error =
    there ?? firstError(await server.run([command(COM.PREPARE, statement.text.sql)], { prepared }));
  const back = names.length > 0 ? firstError(await server.run(enter(now))) : undefined;
  if (back) throw back;
  return error;
}
