/**
 * Creates routines, views, triggers and events on the target, each with the session settings under which it
 * was created on the source.
 */

import { serverError } from '../sql/classify-errors.ts';
import { quoteName, quoteText } from '../sql/quote.ts';
import type { Database } from './copy-table-definitions.ts';
import { type Bytes, bytesOf, type CopySession } from './raw-bytes-session.ts';
import { describeStoredObject, type StoredObject } from './read-stored-objects.ts';
import type { Ddl } from './run-ddl.ts';
import { TARGET_DEFAULTS } from './session-variables.ts';

const ER_NO_SUCH_TABLE = 1146;

export async function createObjects(
  target: Ddl,
  objects: readonly StoredObject[],
  databases: readonly Database[],
): Promise<void> {
  const { session } = target;
  const collations = new Map(databases.map(({ name, collation }) => [name, collation]));
  for (const object of objects.filter(({ kind }) => kind !== 'VIEW')) {
    // A stored program keeps the collation that its database had at its creation, so set that collation
    // temporarily.
    const then = object.databaseCollation;
    const now = collations.get(object.schema);
    const collate = (collation = '') =>
      then === now ||
      session.query(`ALTER DATABASE ${quoteName(object.schema)} COLLATE ${quoteName(collation)}`);
    await target.use(object.schema);
    await collate(then);
    await asCreated(session, object, (statement) => target.create(describeStoredObject(object), statement));
    await collate(now);
  }
  const views = objects.filter(({ kind }) => kind === 'VIEW');
  if (views.length === 0) return;
  const temporaryDefiners = await createTemporaryDefiners(session, objects);
  await createViews(target, views);
  for (const role of temporaryDefiners) await session.query(`DROP ROLE ${role}`);
}

/**
 * Creates the views without parsing their dependencies. A view that fails because another one is missing is
 * retried after the others.
 */
async function createViews(target: Ddl, views: readonly StoredObject[]): Promise<void> {
  const { session } = target;
  for (let rest = views; rest.length > 0;) {
    const waiting: (readonly [StoredObject, unknown])[] = [];
    for (const view of rest) {
      await target.use(view.schema);
      await asCreated(session, view, (statement) => session.execute(statement)).catch((error: unknown) => {
        if (serverError(error) !== ER_NO_SUCH_TABLE) throw target.failure(describeStoredObject(view), error);
        waiting.push([view, error]);
      });
    }
    const [first] = waiting;
    if (first && waiting.length === rest.length)
      throw target.failure(describeStoredObject(first[0]), first[1]);
    rest = waiting.map(([view]) => view);
  }
}

/**
 * Creates a temporary role for each missing definer, and returns the roles. A view cannot be created while
 * the definer of a function or view that it uses is missing, and accounts are copied later or not at all.
 */
async function createTemporaryDefiners(
  session: CopySession,
  objects: readonly StoredObject[],
): Promise<string[]> {
  const accounts = await session.query('SELECT user, host FROM mysql.user');
  const existing = new Set(accounts.map((account) => account.join('@')));
  const roles = [...new Set(objects.map(({ definer }) => definer))]
    .filter((definer) => !existing.has(definer) && !definer.startsWith('@'))
    .map((definer) => {
      const at = definer.lastIndexOf('@');
      return `${quoteText(definer.slice(0, at))}@${quoteText(definer.slice(at + 1))}`;
    });
  for (const role of roles) {
    await session.query(`CREATE ROLE ${role}`);
    await session.query(`GRANT SELECT, EXECUTE, SHOW VIEW ON *.* TO ${role}`);
  }
  return roles;
}

/** Calls `run` with the object's CREATE statement, while the session has the object's own settings. */
export async function asCreated(
  session: CopySession,
  object: StoredObject,
  run: (statement: Bytes) => Promise<unknown>,
): Promise<void> {
  const { charset, collation, sqlMode = '', timeZone = '+00:00', created } = object;
  const statement = await inOwnCharset(session, object);
  // `timestamp` is set to an event's creation time. At the current time, the server would drop or disable an
  // overdue event.
  await session.query(
    `SET character_set_client = ${quoteText(charset)}, collation_connection = ${quoteText(collation)}, sql_mode = ${quoteText(sqlMode)},
      time_zone = ${quoteText(timeZone)}, timestamp = ${created ?? 'DEFAULT'}`,
  );
  try {
    await run(statement);
  } finally {
    await session.query(`SET ${TARGET_DEFAULTS}`);
  }
}

/**
 * Returns the CREATE statement entirely in the object's original character set. SHOW CREATE prints names and
 * the comment in UTF-8, but parameters and the body as the client sent them.
 */
async function inOwnCharset(
  session: CopySession,
  { statement, utf8Parts, charset }: StoredObject,
): Promise<Bytes> {
  if (charset.startsWith('utf8') || charset === 'binary') return statement;
  let done = '';
  let rest = statement;
  for (const letters of utf8Parts.match(/\P{ASCII}+/gu) ?? []) {
    const utf8 = bytesOf(letters);
    const at = rest.indexOf(utf8);
    if (at < 0) continue;
    const [[own] = []] = await session.queryBytes(
      `SELECT CAST(CONVERT(${quoteText(letters)} USING ${quoteName(charset)}) AS BINARY)`,
    );
    done += rest.slice(0, at) + own;
    rest = rest.slice(at + utf8.length);
  }
  return done + rest;
}
