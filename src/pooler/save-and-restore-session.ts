/**
 * The SQL that the pooler itself runs in a client's session, so that server connections can be handed from
 * one client to another. It sets up session tracking, probes whether the session can leave its connection,
 * and restores it on another one.
 */
import { PIN_REASONS, type PinReason } from '../api/pooler-report.ts';
import { PROBE } from '../mysql/pooler/procedure-names.ts';
import { detectPermanentState } from './detect-permanent-state.ts';
import { needsTls, notSupported } from './errors.ts';
import { isPrintableAscii } from './protocol/bytes.ts';
import { command } from './protocol/commands.ts';
import { COM } from './protocol/constants.ts';
import { lastCollationIn, type ResultEndPacket, type SqlError } from './protocol/ok-error-and-row-packets.ts';
import { clearWarnings, restoreDiagnostics, runSavingWarnings } from './save-and-restore-diagnostics.ts';
import type { Reply, ServerConnection } from './server-connection.ts';
import type { Statement } from './session/prepared-statements.ts';
import {
  assignments,
  COLLATION,
  type Context,
  contextColumns,
  contextIn,
  differing,
  literalOf,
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
const AT_PROBE = [ROLE, 'FOUND_ROWS()', 'LAST_INSERT_ID()', IS_TRACKED];

const set = (server: ServerConnection, all: readonly string[]): Buffer =>
  server.query(`SET SESSION ${all.join(',')}`);
const select = (server: ServerConnection, own: readonly string[], { carried }: Session): Buffer =>
  server.query(selectOf([...own, ...contextColumns(carried)]));
const firstError = (replies: readonly Reply[]) =>
  replies.find(({ response }) => response.error)?.response.error;

function versionOf({ greeting }: ServerConnection): number {
  const [major = 0, minor = 0, patch = 0] = greeting?.version.match(/\d+/g)?.map(Number) ?? [];
  return major * 10_000 + minor * 100 + patch;
}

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
  session.serverVersion = versionOf(server);
  session.role = role ?? '';
  session.transaction.status = replies.at(-1)?.response.status ?? 0;
  session.tracking = {
    variables: variables ?? '',
    hasSchema: hasSchema === '1',
    hasTransactions: hasTransactions === '1',
  };
  return Number(limit ?? 0);
}

/** Fetches the status flags and tracker reports that an error packet could not carry. */
export async function readTrackers(server: ServerConnection, session: Session): Promise<void> {
  const [ping] = await server.run([command(COM.PING)], { ended: (ending) => session.ended(ending) });
  session.diagnostics.serverRowCount = 0;
  session.diagnostics.count ??= ping?.response.warnings;
}

/**
 * Checks whether a session can leave its server connection. Returns the reason why it must stay, or undefined
 * once `session` holds all the state needed to restore it elsewhere.
 */
export async function probe(server: ServerConnection, session: Session): Promise<PinReason | undefined> {
  const { transaction, diagnostics } = session;
  if (transaction.needsPing) await readTrackers(server, session);
  const known = session.lastingPin ?? transaction.hold;
  if (known) return known;

  const { carried } = session;
  // The SELECT comes first, so that it reads the client's FOUND_ROWS().
  const replies = await runSavingWarnings(
    server,
    session,
    [select(server, forVersion(server, AT_PROBE), session), server.query(`CALL ${PROBE}()`)],
    { ended: (ending) => session.ended(without('binlog_format', ending)) },
  );
  diagnostics.readFoundRows(Number(replies[0]?.rows[0]?.[1]));
  // If the responses have revealed that the client changed another variable, the SELECT above did not include
  // it, so read the variables again.
  if (session.carried !== carried)
    replies.splice(0, 1, ...(await server.run([select(server, AT_PROBE, session)])));
  if (firstError(replies)) return 'no-probe';
  await detectPermanentState(server, session);
  return session.permanentPin ?? session.lastingPin ?? transaction.hold ?? verdict(session, replies);
}

/** Removes the tracker's report of a variable that the pooler has set to its own value. */
const without = (variable: string, ending: ResultEndPacket): ResultEndPacket =>
  ending.changes
    ? { ...ending, changes: ending.changes.filter(({ subject }) => subject !== variable) }
    : ending;

function verdict(session: Session, [selected, called]: readonly Reply[]): PinReason | undefined {
  const [found] = called?.rows[0] ?? [];
  if (found !== '') return found && Object.hasOwn(PIN_REASONS, found) ? (found as PinReason) : 'no-probe';
  const [role, , lastInsertId, isTracked] = selected?.rows[0] ?? [];
  const context = contextOf(selected, AT_PROBE.length, session.carried);
  if (isTracked !== '1' || !context || !lastInsertId) return 'system-variable';
  if (role !== session.role) return 'role';
  session.lastInsertId = lastInsertId;
  session.readContext(context);
  const canMove = session.statements.all().every((one) => canSwitch(context, one.context));
  return canMove ? undefined : 'prepared-statement';
}

/** False if a collation is unknown, or if the switch would deselect the database, which no command does. */
const canSwitch = (from: Context, to: Context): boolean =>
  to.collation.literal !== undefined && (to.database !== '' || from.database === '');

/**
 * Makes the tracker report collation_connection, by setting it to itself. That overwrites the row count and
 * the warnings, so call it only before a command that does so too.
 */
export async function readCollation(server: ServerConnection, session: Session): Promise<void> {
  await runSavingWarnings(server, session, [set(server, [`${COLLATION}=@@${COLLATION}`])], {
    ended(ending) {
      session.ended(without(COLLATION, ending));
      const reported = ending.changes?.find(({ subject }) => subject === COLLATION);
      session.context.collation.literal ??= literalOf(reported?.value);
    },
  });
}

const use = (server: ServerConnection, database: string): Buffer[] => [
  set(server, ["character_set_client='utf8mb4'"]),
  command(COM.INIT_DB, database),
];

/**
 * Restores a session's database, variables, LAST_INSERT_ID() and diagnostics on a connection that has just
 * logged in. If the database has an ASCII name, the login must already have selected it. Other names are
 * selected here, because `Context` holds them in UTF-8 and a login uses the client's character set.
 */
export async function restore(server: ServerConnection, session: Session): Promise<void> {
  const { context, statements, lastInsertId } = session;
  session.serverVersion = versionOf(server);
  const replies = await restoreDiagnostics(server, session, [
    ...(isPrintableAscii(context.database) ? [] : use(server, context.database)),
    set(server, [TRACK, ...assignments(context), `last_insert_id=${lastInsertId}`]),
  ]);
  const error = firstError(replies);
  if (error) throw error;
  // Prepare the statements that read ROW_COUNT() now. At their first use, a switch to their original database
  // or variables would overwrite the value that they are meant to read.
  const early = [...statements.all().filter((one) => one.text.traits.reads.includes('row-count'))];
  for (const one of early) await prepareAgain(server, session, one);
  if (early.length > 0) await clearWarnings(server, session);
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
  if (session.transaction.needsPing) await readTrackers(server, session);
  if (!session.context.collation.literal) await readCollation(server, session);
  const then = statement.context;
  const now = session.context;
  if (!canSwitch(now, then) || !canSwitch(then, now))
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
  if (names.length > 0) session.diagnostics.serverRowCount = undefined;
  const there = names.length > 0 ? firstError(await server.run(enter(then))) : undefined;
  const error =
    there ?? firstError(await server.run([command(COM.PREPARE, statement.text.sql)], { prepared }));
  const back = names.length > 0 ? firstError(await server.run(enter(now))) : undefined;
  if (back) throw back;
  return error;
}
