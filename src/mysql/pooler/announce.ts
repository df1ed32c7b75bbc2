/**
 * Announces that a primary is about to go. That closes its gate: each pooler holds new statements, lets open
 * transactions end, and then closes its own session.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { POOLER_USER } from '../../api/accounts.ts';
import { NEVER_WAIT_FOR_GROUP } from '../sql/preamble.ts';
import type { Sql } from '../sql/queryable.ts';
import { CHANGE_LOCK } from './gate.ts';

/** All clients of a pooler wait meanwhile, also those whose transactions have ended. */
const POOLERS_WAIT_MS = 5_000;
const POLL_MS = 20;
const STATEMENT_TIMEOUT_MS = 2_000;

/** No row on a server that has never had a pooler. After a 0, somebody else announces a change. */
const TAKE_LOCK = `SELECT GET_LOCK(${CHANGE_LOCK}, 0) FROM mysql.user WHERE Host = '%' AND User = '${POOLER_USER}'`;
const POOLERS = `SELECT PROCESSLIST_ID AS id FROM performance_schema.threads WHERE PROCESSLIST_USER = '${POOLER_USER}'`;

/** The session that holds the lock. The announcement ends with it. */
export type Announcement = Sql & Disposable;

/**
 * Resolves once the poolers have let go, or have had their time. Undefined: the server has no pooler, or cannot be
 * told. It opens a session of its own and never rejects, so that nothing here keeps the change from being made.
 */
export async function announceChange(open: () => Promise<Announcement>): Promise<Announcement | undefined> {
  const session = await open().catch(() => undefined);
  if (!session) return undefined;
  await session.results(NEVER_WAIT_FOR_GROUP, STATEMENT_TIMEOUT_MS).catch(() => undefined);
  if ((await session.value(TAKE_LOCK, STATEMENT_TIMEOUT_MS).catch(() => undefined)) === undefined)
    return void session[Symbol.dispose]();
  await untilPoolersLeave(session).catch(() => undefined);
  return session;
}

/** Later sessions do not count: they find the gate closed. */
async function untilPoolersLeave(sql: Sql): Promise<void> {
  const read = async () => new Set((await sql.rows(POOLERS, STATEMENT_TIMEOUT_MS)).map(({ id }) => id));
  const until = performance.now() + POOLERS_WAIT_MS;
  let awaited = await read();
  while (awaited.size > 0 && performance.now() < until) {
    await sleep(POLL_MS);
    awaited = awaited.intersection(await read());
  }
}
