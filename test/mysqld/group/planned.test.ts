/**
 * Tests which sessions a planned change, such as a switchover, waits for and which it ends. The tests share a
 * group of two real servers.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, afterEach, before, describe, test } from 'node:test';
import type { Connection } from 'mysql2/promise';
import type { Activity } from '../../../src/mysql/activity/describe-work-delaying-switchover.ts';
import { GRACE_PERIOD_KEY, type PlannedChange } from '../../../src/mysql/activity/session-grace-period.ts';
import type { MysqlMembers } from '../../../src/mysql/client/members-client.ts';
import { inSession } from '../../../src/mysql/sql/session.ts';
import { eventually, eventuallyPasses } from '../../support/eventually.ts';
import { ACCESS, Machine, membersWith, stateOf } from '../support/group.ts';
import { MYSQLDUMP, noMysqld, noMysqldump, without } from '../support/installation.ts';
import { connectAs, type Pod } from '../support/pod.ts';

const { signal } = new AbortController();
const WRITE = 'INSERT INTO app.written VALUES ()';
const isOpen = (session: Connection) =>
  session.query('DO 0').then(
    () => true,
    () => false,
  );
const inWords = ({ user, kind, statement, isOwn, blocksReadOnly, blocks }: Activity) =>
  [isOwn && 'own', user, kind, statement, blocksReadOnly && 'writes', blocks && 'blocks']
    .filter(Boolean)
    .join(' ');

describe('a planned change', { skip: noMysqld || without('timeout for a switchover', '8.0.29') }, () => {
  let machine: Machine;
  let members: MysqlMembers;
  let primary: Pod;
  let secondary: Pod;
  const opened: Connection[] = [];

  /** Runs statements in a session, without waiting for the last one to finish. */
  async function session(pod: Pod | Connection, ...statements: string[]): Promise<Connection> {
    const connection = 'port' in pod && 'member' in pod ? await connectAs('app', 'app', pod.port) : pod;
    opened.push(connection);
    for (const statement of statements.slice(0, -1)) await connection.query(statement);
    connection.query(statements.at(-1) ?? 'DO 0').catch(() => undefined);
    return connection;
  }
  async function shows(pod: Pod, ...expected: string[]): Promise<void> {
    await eventuallyPasses('it shows them', 20, async () => {
      const [report] = await members.report([pod.member], ACCESS, signal);
      assert.deepEqual(report?.answered && report.activities?.map(inWords).sort(), expected.sort());
    });
  }
  const end = (gracePeriod: number, ...on: [Pod, PlannedChange][]) =>
    members.endSessions(
      { on: on.map(([{ member }, change]) => ({ member, change })), wait: { gracePeriod, waited: 0 } },
      ACCESS,
      signal,
    );
  const endForSwitchover = (gracePeriod: number) =>
    end(gracePeriod, [secondary, 'promotion'], [primary, 'demotion']);
  const endedAtOnce = async () =>
    (await endForSwitchover(0)).ended.flatMap(({ activities }) => activities.map(inWords));
  async function hasMoved(): Promise<void> {
    // Retry, because a new primary holds statements until the election is over.
    await eventually('the successor takes writes', 20, () => secondary.sql('SET wait_timeout = 2', WRITE));
    [primary, secondary] = [secondary, primary];
  }
  async function switchOver(): Promise<void> {
    const [{ uuid } = assert.fail()] = await secondary.sql('SELECT @@server_uuid AS uuid');
    await members.setPrimary(primary.member, ACCESS, String(uuid), signal);
    await hasMoved();
  }

  before(async () => {
    machine = await Machine.create();
    [primary, secondary] = await Promise.all([machine.started(0), machine.started(1)]);
    members = membersWith({ timeout: 20_000 }, [primary, secondary]);
    await members.bootstrap(primary.member, ACCESS, { expected: '' }, signal);
    await eventually('it takes writes', 60, () => primary.sql('CREATE DATABASE app'));
    await members.join(secondary.member, ACCESS, [primary.member], signal);
    await eventually('it has joined', 90, async () => (await stateOf(secondary)) === 'ONLINE');
    await primary.sql(
      "CREATE USER app IDENTIFIED BY 'app'",
      'GRANT ALL ON app.* TO app',
      'GRANT SESSION_VARIABLES_ADMIN ON *.* TO app',
      'CREATE TABLE app.written (id SERIAL PRIMARY KEY)',
      ...['t', 'locked'].map((name) => `CREATE TABLE app.${name} (id SERIAL PRIMARY KEY, text LONGTEXT)`),
      "INSERT INTO app.t (text) VALUES (REPEAT('x', 2000000)), (REPEAT('y', 2000000))",
    );
  });
  afterEach(() => {
    for (const connection of opened.splice(0)) connection.destroy();
  });
  after(() => machine?.[Symbol.asyncDispose]());

  test('a switchover waits for transactions, locks and long statements without blocking writes, and ends them after the grace period', async () => {
    const idle = await session(primary, 'BEGIN', "INSERT INTO app.t (text) VALUES ('secret')");
    await session(primary, 'SET autocommit = 0', 'SELECT 1 FROM app.t');
    await session(primary, 'BEGIN', 'INSERT INTO app.t (text) VALUES (SLEEP(60))');
    await session(primary, "SELECT SLEEP(60), 'secret' FROM app.t");
    await session(primary, 'LOCK TABLES app.locked WRITE');
    const pooled = await session(primary, 'BEGIN', WRITE, 'COMMIT');
    await shows(
      primary,
      'app transaction',
      'app transaction',
      'app transaction INSERT writes',
      'app statement SELECT',
      'app lock writes',
    );
    assert.deepEqual(await endForSwitchover(600), { ended: [], isClear: false });
    await primary.sql(WRITE);
    const { ended, isClear } = await endForSwitchover(0);
    assert.deepEqual([ended[0]?.activities.length, isClear], [5, true]);
    assert.deepEqual([await isOpen(idle), await isOpen(pooled)], [false, true]);
    await switchOver();
    assert.deepEqual(await primary.sql("SELECT id FROM app.t WHERE text = 'secret'"), []);
  });

  test('a switchover gives mysqldump its grace period and then ends it, with --single-transaction or --lock-tables', {
    skip: noMysqldump,
  }, async () => {
    for (const [option, kind] of [
      ['--single-transaction', 'transaction'],
      ['--lock-tables', 'lock'],
    ] as const) {
      const options = [
        '--no-defaults',
        '-h127.0.0.1',
        `-P${primary.port}`,
        '-uapp',
        '-papp',
        '--no-tablespaces',
      ];
      // Nothing reads the output, so mysqldump stalls in the middle of the dump.
      const dump = execFile(MYSQLDUMP ?? '', [...options, '--set-gtid-purged=OFF', option, 'app', 't']);
      dump.stdout?.pause();
      try {
        const { ended } = await eventually('it is ended', 20, async () => {
          const ending = await endForSwitchover(1);
          return ending.ended.length > 0 && ending;
        });
        assert.equal(ended[0]?.activities[0]?.kind, kind);
      } finally {
        dump.kill();
      }
    }
  });

  test('a switchover ends the session that blocks DDL but not the DDL itself, even if that runs as a prepared statement', async () => {
    const alter = 'ALTER TABLE app.locked ADD COLUMN added INT';
    const reader = await session(primary, 'BEGIN', 'SELECT 1 FROM app.locked', 'DO 0');
    await session(primary, alter);
    await shows(primary, 'app transaction blocks', 'app ddl ALTER TABLE writes');
    await session(primary, "PREPARE later FROM 'ALTER TABLE app.locked DROP COLUMN added'", 'EXECUTE later');
    await shows(
      primary,
      'app transaction blocks',
      'app ddl ALTER TABLE writes blocks',
      'app ddl EXECUTE SQL writes',
    );
    assert.deepEqual(await endForSwitchover(600), { ended: [], isClear: false });
    assert.deepEqual(await endedAtOnce(), ['app transaction blocks']);
    assert.equal(await isOpen(reader), false);
    await shows(primary);
  });

  test('a switchover ends a session that blocks DDL with an open HANDLER, although it has no transaction or statement', async () => {
    await session(primary, 'HANDLER app.locked OPEN', 'DO 0');
    await session(primary, 'TRUNCATE app.locked');
    await shows(primary, 'app lock blocks', 'app ddl TRUNCATE writes');
    assert.deepEqual(await endedAtOnce(), ['app lock blocks']);
    await shows(primary);
  });

  test('a switchover does not count CREATE TEMPORARY TABLE as DDL, and ends DDL that began after the grace period', async () => {
    await session(primary, 'CREATE TEMPORARY TABLE app.r AS SELECT SLEEP(60) AS s');
    await session(primary, 'CREATE TABLE app.late (s INT PRIMARY KEY) AS SELECT SLEEP(60) AS s');
    await shows(primary, 'app statement CREATE TABLE', 'app ddl CREATE TABLE writes');
    assert.deepEqual(await endedAtOnce(), []);
    const on = [{ member: primary.member, change: 'demotion' }] as const;
    const { ended } = await members.endSessions({ on, wait: { gracePeriod: 5, waited: 60 } }, ACCESS, signal);
    assert.equal(ended[0]?.activities.length, 2);
    await shows(primary);
  });

  test("a switchover waits while the next primary's applier is blocked, and ends only the sessions that block it", async () => {
    const reader = await session(secondary, 'BEGIN', 'SELECT 1 FROM app.locked', 'DO 0');
    await session(secondary, 'LOCK TABLES app.written READ', 'DO 0');
    await primary.sql(WRITE);
    await shows(secondary, 'app transaction', 'app lock blocks', 'own replication backlog writes');
    assert.deepEqual(await endedAtOnce(), ['app lock blocks']);
    await primary.sql('ALTER TABLE app.locked ADD COLUMN applied INT');
    await shows(secondary, 'app transaction blocks', 'own replication ddl ALTER TABLE writes');
    assert.deepEqual(await endForSwitchover(600), { ended: [], isClear: false });
    assert.deepEqual(await endedAtOnce(), ['app transaction blocks']);
    assert.equal(await isOpen(reader), false);
    await shows(secondary);
    await session(secondary, 'BEGIN', 'SELECT * FROM app.written FOR SHARE', 'DO 0');
    await primary.sql('DELETE FROM app.written');
    const isEmpty = async () => (await secondary.sql('SELECT 1 FROM app.written')).length === 0;
    await eventually('row locks do not hold the applier', 20, isEmpty);
    // The row locks of a read-only transaction do block the applier.
    const report = await session(
      secondary,
      'START TRANSACTION READ ONLY',
      'SELECT id FROM app.t FOR SHARE',
      'DO 0',
    );
    await primary.sql("INSERT INTO app.t (text) VALUES ('late')");
    await eventually('the report is ended', 20, async () => (await endedAtOnce()).length > 0);
    assert.equal(await isOpen(report), false);
  });

  test("a switchover spares the operator's and the agent's sessions, but ends a person's mysql client in the pod", async () => {
    const own = () => connectAs(ACCESS.operator.user, ACCESS.operator.password, primary.port);
    const snapshot = await session(await own(), 'START TRANSACTION WITH CONSISTENT SNAPSHOT');
    await session(await own(), 'SELECT SLEEP(5) FROM app.t LIMIT 1');
    const socket = join(primary.folder, 'run', 'mysqld.sock');
    const client = primary.image?.mysql ?? assert.fail();
    execFile(
      client,
      ['--no-defaults', `--socket=${socket}`, '--user=mysql', '-e', 'DO SLEEP(30)'],
      () => undefined,
    );
    await inSession({ socketPath: socket, user: 'mysql', timeout: 10_000 }, async (agent) => {
      await agent.results('BEGIN');
      await shows(primary, 'own mysql_operator transaction', 'own mysql transaction', 'mysql statement DO');
      assert.deepEqual(await endForSwitchover(0), { ended: [], isClear: false });
    });
    assert.ok(await isOpen(snapshot));
    await snapshot.query('COMMIT');
    await eventually('the person is ended', 20, async () => (await endForSwitchover(0)).isClear);
    await shows(primary);
  });

  test('a prepared XA transaction survives a switchover and commits on the new primary', async () => {
    for (const detaches of ['ON', 'OFF']) {
      const xa = [
        "XA START 'x'",
        `INSERT INTO app.t (text) VALUES ('${detaches}')`,
        "XA END 'x'",
        "XA PREPARE 'x'",
      ];
      await session(primary, `SET xa_detach_on_prepare = ${detaches}`, ...xa, 'DO 0');
      await shows(primary, 'app transaction');
      assert.ok((await endForSwitchover(0)).isClear);
      await switchOver();
      await primary.sql("XA COMMIT 'x'");
      const row = `SELECT id FROM app.t WHERE text = '${detaches}'`;
      await eventually('the old primary has it', 20, async () => (await secondary.sql(row)).length === 1);
    }
  });

  test("a switchover completes despite an open transaction, a table lock and a long query that began too late for the operator's check for blocking sessions", async () => {
    await session(primary, 'BEGIN', WRITE, 'DO 0');
    await session(primary, 'LOCK TABLES app.locked WRITE', 'DO 0');
    await session(primary, 'SELECT SLEEP(60) FROM app.t');
    await switchOver();
  });

  test('when the operator turns on super_read_only on a primary, it kills a long write that blocks the change, and leaves a reader connected', async () => {
    const reader = await session(primary, 'BEGIN', 'SELECT 1 FROM app.t', 'DO 0');
    await session(primary, 'INSERT INTO app.t (text) VALUES (SLEEP(60))');
    await shows(primary, 'app transaction', 'app statement INSERT writes');
    // Retry as successive reconciles would, because an attempt to turn on super_read_only times out after 2
    // s.
    await eventually('it is fenced', 20, async () => {
      await members.setReadOnly(primary.member, ACCESS, 'untilRestart', signal);
      return (await primary.sql('SELECT @@super_read_only AS fenced'))[0]?.fenced === 1;
    });
    await shows(primary, 'app transaction');
    await assert.rejects(primary.sql(WRITE), { errno: 1290 });
    assert.ok(await isOpen(reader));
    await eventuallyPasses('it is writable', 20, () =>
      members.setReadOnly(primary.member, ACCESS, false, signal),
    );
  });

  test("when the primary's pod is stopping, its agent kills the sessions on both members that block a switchover, lets running DDL finish, and then switches over", async () => {
    await writeFile(join(primary.folder, 'config', GRACE_PERIOD_KEY), '4');
    await session(primary, 'BEGIN', WRITE, 'DO 0');
    await session(secondary, 'LOCK TABLES app.locked READ', 'DO 0');
    for (const pod of [primary, secondary]) await session(pod, 'BEGIN', 'SELECT 1 FROM app.t', 'DO 0');
    const altered = primary.sql('ALTER TABLE app.t ADD COLUMN drained INT');
    await primary.run('stop.sh');
    await altered;
    const old = primary;
    await hasMoved();
    assert.match(old.log, /Ended on 127: an idle transaction of app/);
    assert.match(old.log, /Ended on 127: table locks of app.*Ended on db-\d: an idle transaction of app/s);
  });
});
