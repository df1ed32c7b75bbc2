/** The pooler's own statements in a client's session: to begin it, to probe it, and to restore it elsewhere. */
import { PIN_REASONS, type PinReason } from '../api/pooler-report.ts';
import { PROBE } from '../mysql/pooler/routines.ts';
import { accessDenied, needsTls, notSupported } from './errors.ts';
import { command } from './protocol/commands.ts';
import { COM } from './protocol/constants.ts';
import { type Ending, lastCollationIn, type SqlError } from './protocol/replies.ts';
import type { Reply, ServerConnection } from './server.ts';
import type { Session } from './session/session.ts';
import type { Statement } from './session/statements.ts';
import {
  assignments,
  type Context,
  contextColumns,
  contextIn,
  differing,
  selectOf,
} from './session/variables.ts';

const TRACK =
  "session_track_system_variables='*',session_track_schema=ON,session_track_transaction_info='CHARACTERISTICS'";
const IS_TRACKED =
  "(@@session_track_system_variables='*' AND @@session_track_schema AND @@session_track_transaction_info='CHARACTERISTICS')";
/** Its quotes follow sql_mode. */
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
const MOST_WARNINGS_BYTES = 16 * 1024;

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

/** Before 8.0 there are neither roles nor a probe. */
const forVersion = (server: ServerConnection, columns: readonly string[]): readonly string[] =>
  server.greeting?.version.startsWith('5.') ? columns.with(0, "'NONE'") : columns;

/** After a login or a reset. Returns the account's limit of connections, or 0. */
export async function begin(server: ServerConnection, session: Session, hasTls: boolean): Promise<number> {
  const replies = await server.run([
    select(server, forVersion(server, AT_LOGIN), session),
    // FOUND_ROWS() and ROW_COUNT() begin at 0
    server.query('SELECT 1 LIMIT 0'),
    set(server, [TRACK]),
  ]);
  const row = replies[0]?.rows[0] ?? [];
  const [role, limit, requiresTls, hasInitConnect, variables, hasSchema, hasTransactions] = row;
  if (!hasTls && requiresTls !== '0') throw requiresTls ? needsTls() : firstError(replies);
  const context = contextOf(replies[0], AT_LOGIN.length, session.carried);
  // as with an expired password, where only its change is allowed
  if (!context || firstError(replies)) session.lastingPin = 'no-probe';
  // the server runs it only for a new connection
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

/** The server sees the pooler's TLS, so it cannot hold a client to REQUIRE SSL. */
export async function refuseIfTlsRequired(server: ServerConnection): Promise<void> {
  const [definition] = await server.row('SHOW CREATE USER CURRENT_USER()');
  if (
    !definition?.includes(' REQUIRE NONE ') ||
    / REQUIRE (SSL|X509|SUBJECT|ISSUER|CIPHER) /.test(definition)
  )
    throw accessDenied(server.user, 'the account requires TLS');
}

/** Why the session must stay on this connection. Undefined: `session` now has all of it. */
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
      // the client may get the answer to SHOW WARNINGS as it is
      shown: (ok) => ({ ...ok, changes: [] }),
    },
  );
  if (saves.length > 0) diagnostics.savedWarnings = saved(replies.shift());
  // the trackers have only now named another variable
  if (session.carried !== carried)
    replies.splice(1, 1, ...(await server.run([select(server, AT_PROBE, session)])));
  await clearWarnings(server, replies);
  return firstError(replies)
    ? 'no-probe'
    : (session.lastingPin ?? transaction.hold ?? verdict(session, replies));
}

const withoutProbesOwn = (ending: Ending): Ending =>
  ending.changes
    ? { ...ending, changes: ending.changes.filter(({ subject }) => subject !== 'binlog_format') }
    : ending;

function saved(reply: Reply | undefined): Buffer | undefined {
  const bytes = Buffer.concat(reply?.bytes ?? []);
  return reply && !reply.response.error && bytes.length <= MOST_WARNINGS_BYTES ? bytes : undefined;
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

/** The client must not find ours. */
async function clearWarnings(
  server: ServerConnection,
  replies: readonly Reply[],
  mayHaveMore = false,
): Promise<void> {
  const last = replies.at(-1)?.response;
  if (mayHaveMore || last?.error || last?.warnings) await server.run([server.query('DO 0')]);
}

/** Before a PREPARE, if a tracker has reported a change. */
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

/** A login names its database in the client's character set, and `Context` has it in UTF-8. */
export const isPlain = (database: string): boolean => /^[ -~]*$/.test(database);

const use = (server: ServerConnection, database: string): Buffer[] => [
  set(server, ["character_set_client='utf8mb4'"]),
  command(COM.INIT_DB, database),
];

/** On a connection that has just logged in, with the session's database if that is plain. */
export async function restore(server: ServerConnection, session: Session): Promise<void> {
  const { context, statements, lastInsertId } = session;
  const replies = await server.run([
    ...(isPlain(context.database) ? [] : use(server, context.database)),
    set(server, [TRACK, ...assignments(context), `last_insert_id=${lastInsertId}`]),
  ]);
  const error = firstError(replies);
  if (error) throw error;
  // preparing these later would clear the warnings that they are to read
  const early = [...statements.all().filter((one) => one.text.traits.reads.length > 0)];
  for (const one of early) await prepareAgain(server, session, one);
  await clearWarnings(server, replies, early.length > 0);
}

/** In the statement's own context. Returns the server's error, as for a table that was dropped since. */
export async function prepareAgain(
  server: ServerConnection,
  session: Session,
  statement: Statement,
): Promise<SqlError | undefined> {
  if (session.isContextStale) await refreshContext(server, session);
  const [then, now] = [statement.context, session.context];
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
