/**
 * Tests how the agent, and SQL without the agent, detect what keeps writes from committing. Each test
 * continues from the previous one.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { glob, mkdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { Connection } from 'mysql2/promise';
import type { Blocker } from '../../../src/mysql/agent-protocol/write-blocker-reasons.ts';
import { dialectFor } from '../../../src/mysql/dialect-for-version.ts';
import { readAgentValues } from '../../../src/mysql/report/agent-values.ts';
import { readBlocker } from '../../../src/mysql/report/find-write-blocker.ts';
import { killSession } from '../../../src/mysql/sessions/kill.ts';
import { isTooManyConnections } from '../../../src/mysql/sql/classify-errors.ts';
import type { MemberSession } from '../../../src/mysql/sql/member-session.ts';
import { killsSettled, Session } from '../../../src/mysql/sql/session.ts';
import { eventually } from '../../support/eventually.ts';
import { requires } from '../../support/requires.ts';
import { ACCESS, answers, Machine, membersOf, stateOf } from '../support/group.ts';
import { atLeast, INSTALLED, noMysqld, without } from '../support/installation.ts';
import type { Pod } from '../support/pod.ts';
import { SmallVolume } from '../support/small-volume.ts';

const { signal } = new AbortController();
const skip = noMysqld || without('error log as a table', '8.0.22');
const FAST = { TICK_SECONDS: '0.1' };
const INSERT = "INSERT INTO app.t (text) VALUES (REPEAT('x', 5000))";

/** Opens a session with the operator's account, because agents never kill that account's sessions. */
async function sessionOn({ port }: Pod): Promise<MemberSession> {
  const { version } = INSTALLED ?? assert.fail();
  const { user, password } = ACCESS.operator;
  const server = await eventually('it lets us in', 60, () =>
    Session.open({
      host: '127.0.0.1',
      port,
      user,
      password,
      ssl: { rejectUnauthorized: false },
      timeout: 240_000,
    }),
  );
  return { server, version, dialect: dialectFor(version), uuid: '' };
}
const published = (session: MemberSession, blocker: Blocker | 'none') =>
  eventually(
    `the agent tells ${blocker}`,
    120,
    async () => (await readAgentValues(session)).blocker === blocker,
  );
const shown = (session: MemberSession, blocker: Blocker) =>
  eventually(`SQL shows ${blocker}`, 60, async () => (await readBlocker(session)) === blocker);

async function startGroup(pod: Pod): Promise<MemberSession> {
  pod.start('run.sh', FAST);
  await answers(pod, 120);
  await membersOf(pod).bootstrap(pod.member, ACCESS, { expected: '' }, signal);
  await eventually('it takes writes', 60, () => pod.sql('CREATE DATABASE app'));
  await pod.sql('CREATE TABLE app.t (id SERIAL PRIMARY KEY, text TEXT)');
  const session = await sessionOn(pod);
  await published(session, 'none');
  return session;
}

/**
 * Waits until the agent has published its state in more than `seconds` different seconds, to show that it had
 * the chance to act and did nothing.
 */
async function watched(pod: Pod, seconds: number): Promise<void> {
  const seen = new Set<string>();
  const state = join(pod.folder, 'run', 'state');
  await eventually('the agent looks', 60, async () => seen.add(await readFile(state, 'utf8')).size > seconds);
}

// The two suites run concurrently, because mysqld sleeps for a minute on a full volume.
describe('writes', { skip, concurrency: 2 }, () => {
  describe('on a small volume', { concurrency: 1, skip: requires('unshare', '--mount', 'true') }, () => {
    const cleanup = new AsyncDisposableStack();
    let pod: Pod;
    let session: MemberSession;
    const at = (name: string) => join(pod.folder, 'volume', name);
    const fill = () =>
      assert.rejects(writeFile(at('filler'), Buffer.alloc(256 * 2 ** 20)), { code: 'ENOSPC' });
    const mount = (path: string, options: string) => {
      execFileSync('mount', ['-t', 'tmpfs', '-o', options, 'tmpfs', path]);
      cleanup.defer(() => void execFileSync('umount', ['--lazy', path]));
    };
    before(async () => {
      pod = await cleanup.use(await Machine.create()).prepared(0);
      cleanup.use(new SmallVolume(join(pod.folder, 'volume'), 256));
      session = await startGroup(pod);
    });
    after(() => cleanup.disposeAsync());

    test('on a full volume, the agent reports DiskFull, and writes wait and then commit once there is free space', async () => {
      const { server: own } = await sessionOn(pod);
      await own.results('CREATE TABLE app.own LIKE app.t');
      const id = Number(await own.value('SELECT CONNECTION_ID()'));
      await fill();
      await published(session, 'DiskFull');
      // The timeout must not send a KILL, which would fail this write to the binary log and make mysqld
      // abort.
      await assert.rejects(own.results(INSERT.replace('app.t', 'app.own'), 8_000), /no answer within/);
      await killsSettled();
      assert.equal(await killSession((query) => session.server.rows(query), id), false);
      const write = pod.sql(INSERT);
      await shown(session, 'DiskFull');
      const [report] = await membersOf(pod).report([pod.member], ACCESS, signal);
      assert.equal(report?.answered && report.agent?.blocker, 'DiskFull');
      await rm(at('filler'));
      await published(session, 'none');
      assert.equal((await pod.sql('SELECT id FROM app.t')).length, 1, 'no all-clear before the commit');
      await write;
      assert.equal((await pod.sql('SELECT id FROM app.own')).length, 1);
      assert.doesNotMatch(pod.log, /CommitsStalled/);
    });

    test('the agent reports DiskError when the file system is read-only or hangs', async () => {
      const readOnly = join(pod.folder, 'read-only');
      await mkdir(readOnly);
      mount(readOnly, 'ro');
      await symlink(join(readOnly, 'file'), at('next'));
      await rename(at('next'), at('.write-probe'));
      await published(session, 'DiskError');
      await rm(at('.write-probe'));
      await published(session, 'none');

      execFileSync('mkfifo', [at('pipe')]);
      await symlink(at('pipe'), at('next'));
      await rename(at('next'), at('.write-probe'));
      await published(session, 'DiskError');
      await rm(at('.write-probe'));
      await readFile(at('pipe'));
      await published(session, 'none');
    });

    test('a server that cannot start on a full volume says to raise spec.storage.size, and keeps its data', {
      timeout: 240_000,
    }, async () => {
      await pod.stop();
      // Remove the spare redo logs, because the server would use their space to start.
      for await (const spare of glob('*_redo/*_tmp', { cwd: pod.data })) await rm(join(pod.data, spare));
      await fill();
      await assert.rejects(pod.finish('run.sh'), /^Error: its volume is full: raise spec.storage.size/);
      await rm(at('filler'));
      pod.start();
      await answers(pod);
      assert.equal((await pod.sql('SELECT id FROM app.t')).length, 1);
    });
  });

  describe('in a group', { concurrency: 1 }, () => {
    const cleanup = new AsyncDisposableStack();
    let primary: Pod;
    let secondary: Pod;
    let session: MemberSession;
    let notifications = 0;
    before(async () => {
      const operator = createServer((_, response) => response.end(String(++notifications))).listen(
        0,
        '127.0.0.1',
      );
      await once(cleanup.use(operator), 'listening');
      const machine = cleanup.use(await Machine.create());
      primary = await machine.prepared(0, `http://127.0.0.1:${(operator.address() as AddressInfo).port}/`);
      secondary = await machine.prepared(1);
      secondary.start('run.sh', FAST);
      session = await startGroup(primary);
      await answers(secondary);
      await membersOf(primary, secondary).join(secondary.member, ACCESS, [primary.member], signal);
      await eventually('it has joined', 90, async () => (await stateOf(secondary)) === 'ONLINE');
    });
    after(() => cleanup.disposeAsync());

    for (const [blocker, begin, end] of [
      ['PrimaryReadOnly', 'SET GLOBAL super_read_only = ON', 'SET GLOBAL read_only = OFF'],
      ['OfflineMode', 'SET GLOBAL offline_mode = ON', 'SET GLOBAL offline_mode = OFF'],
      ['GlobalReadLock', 'FLUSH TABLES WITH READ LOCK', 'UNLOCK TABLES'],
    ] as const) {
      test(`the agent reports that ${begin} blocks writes, and notifies the operator when that begins and ends`, async () => {
        const after = async (statement: string, reported: Blocker | 'none') => {
          const before = notifications;
          await session.server.query(statement);
          await published(session, reported);
          await eventually('the operator is woken', 60, async () => notifications > before);
        };
        await after(begin, blocker);
        const write = blocker === 'GlobalReadLock' && primary.sql(INSERT);
        await shown(session, blocker);
        await after(end, 'none');
        await write;
        assert.equal(await readBlocker(session), undefined);
      });
    }

    test('the agent reports TooManyConnections until spec.config raises max_connections', async () => {
      const crowd: Connection[] = [];
      await eventually('root is locked out', 60, async () => {
        const isRefused = await primary.connect().then((one) => {
          crowd.push(one);
          return false;
        }, isTooManyConnections);
        const [report] = await membersOf(primary).report([primary.member], ACCESS, signal);
        // On a full server, the operator can still log in from 8.0.27 on, where it uses the admin port. On
        // older versions it must report that the server is out of connections.
        const isAsExpected = atLeast('8.0.27')
          ? report?.answered
          : report?.answered === false && report.crowded;
        return isRefused && isAsExpected === true && (await readBlocker(session)) === 'TooManyConnections';
      });
      await published(session, 'TooManyConnections');
      await primary.configure({ max_connections: '20' });
      await watched(primary, 2);
      assert.equal(await session.server.value('SELECT @@max_connections'), '40');
      await primary.configure({ max_connections: '60' });
      await published(session, 'none');
      await primary.sql(INSERT);
      for (const one of crowd) one.destroy();
    });

    test('writes are not reported as blocked during a long transaction, a backup lock or a slow switchover', async () => {
      const other = await sessionOn(secondary);
      primary.log = secondary.log = '';
      await primary.sql('LOCK INSTANCE FOR BACKUP', 'INSERT INTO app.t (text) VALUES (SLEEP(5))');
      // A table lock keeps the next primary from applying its backlog, so it stays read-only.
      const { server: holder } = await sessionOn(secondary);
      // Hide the table lock from performance_schema, because the agent would otherwise kill the session that
      // holds it.
      await holder.query(
        "UPDATE performance_schema.setup_instruments SET ENABLED = 'NO' WHERE NAME = 'wait/lock/metadata/sql/mdl'",
      );
      await holder.query('LOCK TABLES app.t READ');
      await primary.sql(INSERT);
      const switched = (await sessionOn(secondary)).server.query(
        'SELECT group_replication_set_as_primary(@@server_uuid)',
      );
      await watched(secondary, 4);
      assert.deepEqual([await readBlocker(session), await readBlocker(other)], [undefined, undefined]);
      holder.close();
      await switched;
      assert.doesNotMatch(primary.log + secondary.log, /what blocks writes/);
      [primary, secondary, session] = [secondary, primary, other];
    });

    test('the agent reports CommitsStalled when the primary loses its majority, and the frozen secondary still shuts down cleanly', {
      timeout: 240_000,
    }, async () => {
      await session.server.query('SET GLOBAL group_replication_unreachable_majority_timeout = 0');
      await secondary.signal('SIGSTOP');
      primary.sql(INSERT).catch(() => undefined);
      await published(session, 'CommitsStalled');
      await secondary.stop();
      assert.match(secondary.log, /Received SHUTDOWN/);
    });
  });
});
