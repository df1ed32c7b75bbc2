/** What a session keeps when the pooler gives its server connection away, compared with a direct one. docs/user/pooler.md lists the differences. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { type Connection, type ConnectionOptions, createConnection } from 'mysql2/promise';
import { applyPooled, noPooler } from '../support/pooled.ts';
import { Site } from '../support/site.ts';

const [INSERT, COUNT] = ['INSERT INTO T (v) VALUES (1)', 'SELECT COUNT(*) FROM T'];

/** `idle` outlasts the pool's timeout, `kill` ends the server connection, and `other` is an insert of another client. */
const ALIKE = [
  ['BEGIN', 'idle', INSERT, 'idle', 'ROLLBACK', COUNT],
  ['SET autocommit = 0', 'idle', INSERT, 'idle', 'ROLLBACK', COUNT],
  ['BEGIN', INSERT, 'COMMIT AND CHAIN', 'idle', INSERT, 'ROLLBACK', COUNT],
  ['BEGIN', INSERT, 'SAVEPOINT a', 'idle', INSERT, 'ROLLBACK TO a', COUNT],
  ['START TRANSACTION WITH CONSISTENT SNAPSHOT', 'other', 'idle', COUNT],
  ['SET TRANSACTION ISOLATION LEVEL READ COMMITTED', 'idle', 'BEGIN', COUNT, 'other', COUNT],
  ['BEGIN', INSERT, 'kill', INSERT, 'COMMIT', COUNT],
  ['BEGIN', INSERT, 'idle', 'SELECT LAST_INSERT_ID()'],
  ['SELECT 5 INTO @a', 'idle', 'SELECT @a'],
  ["SELECT GET_LOCK('T', 0)", 'idle', "SELECT IS_FREE_LOCK('T')"],
  ['LOCK TABLES T READ', 'idle', INSERT],
  ['CREATE TEMPORARY TABLE x (a INT)', 'idle', 'SELECT COUNT(*) FROM x'],
  ['SET NAMES latin1', "SET time_zone = '+03:00'", 'idle', 'SELECT @@collation_connection, @@time_zone'],
  ['SET @pinned = 1', INSERT, 'idle', 'SELECT LAST_INSERT_ID(), @@last_insert_id'],
  ['SET @pinned = 1', 'BEGIN', 'SAVEPOINT a', 'idle', 'ROLLBACK TO a'],
];

/** With the last result of a direct session, and of a pooled one. */
const DIFFERENT: readonly (readonly [string[], string, string])[] = [
  [[INSERT, 'idle', 'SELECT LAST_INSERT_ID()'], '1', 'error 3566'],
  [[INSERT, 'idle', 'SELECT @@last_insert_id, @@identity, ROW_COUNT()'], '1,1,1', '0,0,0'],
  [['BEGIN', 'SAVEPOINT a', 'idle', 'ROLLBACK TO a'], 'ok', 'error 1305'],
  [['CREATE PROCEDURE T (OUT a INT) SET a = 4', 'CALL T(@a)', 'idle', 'SELECT @a IS NULL'], '0', '1'],
  [[INSERT, 'idle', 'BEGIN', COUNT, 'SELECT LAST_INSERT_ID()'], '1', '0'],
  [["CREATE PROCEDURE T () DO GET_LOCK('T', 0)", 'CALL T', 'idle', "SELECT IS_FREE_LOCK('T')"], '0', '1'],
  [['SET ROLE ALL', 'idle', "SELECT CURRENT_ROLE() = 'NONE'"], '0', '1'],
  [['SET insert_id = 50', INSERT, 'idle', INSERT], 'ok', 'error 1062'],
  [['SET timestamp = DEFAULT', 'idle', 'SELECT SYSDATE(6) > NOW(6) + INTERVAL 2 SECOND'], '0', '1'],
];

describe('a session behind a pooler', { skip: noPooler, concurrency: 8 }, () => {
  let site: Site;
  let logins: ConnectionOptions[];
  let other: Connection;
  let tables = 0;
  before(async () => {
    site = await Site.create();
    const pooled = await applyPooled(site);
    await site.sql('db', ['CREATE ROLE extra', 'GRANT extra TO app']);
    const direct = { ...pooled, port: await site.port('db') };
    [logins, other] = [[direct, pooled], await createConnection(direct)];
  });
  after(() => {
    other?.destroy();
    return site?.[Symbol.asyncDispose]();
  });

  async function resultsOf(login: ConnectionOptions, steps: readonly string[]) {
    const table = `t${++tables}`;
    const named = (sql: string) => sql.replace(/\bT\b/g, table);
    await other.query(named('CREATE TABLE T (id SERIAL, v INT)'));
    const client = (await createConnection({ ...login, rowsAsArray: true })).on('error', () => undefined);
    const run = (sql: string) =>
      client.query(named(sql)).then(
        ([rows]) => (Array.isArray(rows) ? rows.join() : 'ok'),
        ({ fatal, errno }) => (fatal ? 'lost' : `error ${errno}`),
      );
    const results = [];
    for (const step of steps) {
      if (step === 'idle') await pause(3_000);
      else if (step === 'other') await other.query(named(INSERT));
      else if (step === 'kill')
        await other.query(`KILL ${await run('SELECT CONNECTION_ID()')}`).then(() => pause(500));
      else results.push(await run(step));
    }
    client.destroy();
    return results;
  }
  const onBoth = (steps: readonly string[]) => Promise.all(logins.map((login) => resultsOf(login, steps)));

  test('takes one statement at a time', async () => {
    const both = logins.map((login) => resultsOf({ ...login, multipleStatements: true }, ['DO 1; DO 2']));
    const [direct, pooled] = await Promise.all(both);
    assert.deepEqual([direct?.[0]?.startsWith('error'), pooled], [false, ['error 4501']]);
  });

  for (const steps of ALIKE)
    test(`is alike in: ${steps.join('; ')}`, async () => {
      const [direct, pooled] = await onBoth(steps);
      assert.deepEqual(pooled, direct);
    });

  for (const [steps, ...expected] of DIFFERENT)
    test(`differs in: ${steps.join('; ')}`, async () =>
      assert.deepEqual(
        (await onBoth(steps)).map((results) => results.at(-1)),
        expected,
      ));
});
