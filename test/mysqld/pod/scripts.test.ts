/**
 * Runs the scripts of a member's pod around a real mysqld, through a container's life cycle but without a
 * container.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, readlink, rm, writeFile } from 'node:fs/promises';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../support/eventually.ts';
import { notApplicable } from '../../support/requires.ts';
import { ACCESS, answers, Machine, membersOf } from '../support/group.ts';
import { atLeast, noMysqld, uncached, without } from '../support/installation.ts';
import { type Pod, sqlAs } from '../support/pod.ts';

const { signal } = new AbortController();
const PASSWORD_POLICY = atLeast('8.0.4')
  ? "INSTALL COMPONENT 'file://component_validate_password'"
  : "INSTALL PLUGIN validate_password SONAME 'validate_password.so'";

describe('the pod’s scripts', { skip: noMysqld }, () => {
  let machine: Machine;
  before(async () => {
    machine = await Machine.create();
  });
  after(() => machine?.[Symbol.asyncDispose]());

  test('a pod that is killed during the initialisation has a working server after its next start', async () => {
    const pod = await machine.pod(0);
    await pod.prepare();
    pod.image = uncached();
    const fresh = join(pod.folder, 'volume', 'data.new');
    const moments: (() => Promise<boolean>)[] = [
      async () => existsSync(fresh),
      async () => existsSync(join(fresh, 'ibdata1')),
      async () =>
        (!atLeast('8.0.0') || existsSync(join(fresh, 'mysql.ibd'))) &&
        existsSync(join(fresh, 'performance_schema')),
    ];
    for (const moment of moments) {
      pod.start();
      await eventually('the moment of the kill', 60, moment);
      await pod.kill();
      assert.equal(existsSync(pod.data), false);
    }
    pod.start();
    await answers(pod);
    assert.equal(existsSync(fresh), false);
    await machine.remove([pod]);
  });

  test('a new data directory gets the settings that cannot change later, such as innodb_page_size, and has no GTIDs', async () => {
    const pod = await machine.pod(0);
    await pod.prepare();
    await pod.configure({
      lower_case_table_names: '1',
      innodb_page_size: '8k',
      innodb_data_file_path: 'ibdata1:20M;ibdata2:12M:autoextend',
    });
    pod.start();
    await answers(pod);
    const [settings = assert.fail()] = await pod.sql(
      'SELECT @@lower_case_table_names AS names, @@innodb_page_size AS page, @@global.gtid_executed AS executed',
    );
    assert.deepEqual({ ...settings }, { names: 1, page: 8_192, executed: '' });
    await machine.remove([pod]);
  });

  test('a starting pod keeps an existing data directory, and refuses to touch one that holds other files', async () => {
    const pod = await machine.started(0);
    const [{ uuid } = assert.fail()] = await pod.sql('SELECT @@server_uuid AS uuid');
    await pod.sql('SET GLOBAL super_read_only = OFF', 'CREATE DATABASE kept');
    assert.equal(await pod.stop(), 0);
    pod.start();
    await answers(pod);
    const [again = assert.fail()] = await pod.sql(
      "SELECT @@server_uuid AS uuid, COUNT(*) AS kept FROM information_schema.schemata WHERE schema_name = 'kept'",
    );
    assert.deepEqual({ ...again }, { uuid, kept: 1 });
    await machine.remove([pod]);

    const foreign = await machine.pod(0);
    await foreign.prepare();
    await mkdir(foreign.data, { recursive: true });
    await writeFile(join(foreign.data, 'holiday.jpg'), 'somebody’s');
    foreign.start();
    await eventually('it gives up', 20, async () => !foreign.running);
    assert.match(foreign.log, /holds files but no MySQL data: not touching it/);
    assert.deepEqual(await readdir(foreign.data), ['holiday.jpg']);
  });

  test("the operator's passwords may contain any character, and appear in neither the binary log, other logs nor the process list", async () => {
    const pod = await machine.started(0);
    const { operator, replication } = ACCESS;
    for (const { user, password } of [operator, replication])
      assert.equal((await sqlAs(user, password, pod.port, ['SELECT 1'])).length, 1, user);
    const [{ executed } = assert.fail()] = await pod.sql('SELECT @@global.gtid_executed AS executed');
    assert.equal(executed, '');
    const reported = `${execFileSync('ps', ['-eo', 'args'], { encoding: 'utf8' })}${pod.log}`;
    const written = await filesIn(pod.data, /^binlog|\.log$|\.err$/);
    for (const { password } of [operator, replication]) {
      assert.ok(!reported.includes(password));
      for (const [name, content] of written) assert.ok(!content.includes(password), name);
    }
    await machine.remove([pod]);
  });

  test("the operator's accounts are set at each start, despite the server's rules on password history and expiry", async () => {
    const pod = await machine.started(0);
    await pod.configure({
      ...(atLeast('8.0.3') ? { password_history: '6', password_reuse_interval: '30' } : {}),
      default_password_lifetime: '90',
    });
    await pod.replace();
    await answers(pod);
    await pod.sql(
      'SET GLOBAL super_read_only = OFF',
      "DROP USER 'root'@'localhost'",
      'UPDATE mysql.user SET password_last_changed = NOW() - INTERVAL 91 DAY',
      'FLUSH PRIVILEGES',
    );
    const [report = assert.fail()] = await membersOf(pod).report([pod.member], ACCESS, signal);
    assert.ok(report.answered);
    await pod.replace();
    await answers(pod);
    assert.doesNotMatch(pod.log, /\[ERROR\]/);
    const [state = assert.fail()] = await pod.sql('SELECT @@super_read_only AS readonly');
    assert.equal(state.readonly, 1);
    await machine.remove([pod]);
  });

  test("the operator's accounts from MySQL 5.7 still work on a version without mysql_native_password", {
    skip: atLeast('8.4.0') ? false : notApplicable('the plugin is still there'),
  }, async () => {
    const pod = await machine.started(0);
    await pod.sql(
      'SET GLOBAL super_read_only = OFF',
      'SET SESSION sql_log_bin = 0',
      "UPDATE mysql.user SET plugin = 'mysql_native_password', authentication_string = '' WHERE user IN ('root', 'mysql_operator', 'mysql_replication')",
    );
    await pod.replace();
    await answers(pod);
    for (const { user, password } of [ACCESS.operator, ACCESS.replication])
      assert.equal((await sqlAs(user, password, pod.port, ['SELECT 1'])).length, 1, user);
    await machine.remove([pod]);
  });

  test('a member whose server refuses a password of the Secret is read-only after its start', async () => {
    const pod = await machine.started(0);
    await pod.sql(
      'SET GLOBAL super_read_only = OFF',
      PASSWORD_POLICY,
      ...(atLeast('8.0.4') ? ['SET PERSIST validate_password.length = 100'] : []),
    );
    // Versions without SET PERSIST need the setting in a file.
    if (!atLeast('8.0.4')) await pod.configure({ loose_validate_password_length: '100' });
    // Wait, and then check that the pod's start script has not turned super_read_only back on after it was
    // turned off by hand.
    await pause(2_000);
    assert.equal((await pod.sql('SELECT @@super_read_only AS readonly'))[0]?.readonly, 0);
    await pod.replace();
    await answers(pod);
    assert.match(pod.log, /does not satisfy the current policy/);
    await eventually('it is read-only', 10, async () => {
      const [state] = await pod.sql('SELECT @@super_read_only AS readonly, @@offline_mode AS offline');
      return state?.readonly === 1 && state.offline === 0;
    });
    await machine.remove([pod]);
  });

  test('a changed Secret changes the accounts of the running server; an incomplete one changes nothing', async () => {
    const pod = await machine.started(0);
    await rm(join(pod.folder, 'credentials', 'operator-password'));
    await eventually('what is missing is told', 30, async () =>
      pod.log.includes('the Secret has no operator-password'),
    );
    assert.equal((await sqlAs('mysql_operator', ACCESS.operator.password, pod.port, ['SELECT 1'])).length, 1);
    const operator = `n'e\\w" $(id) \`id\` ñ / %`;
    await pod.setSecret(operator, 'r2', 'root2');
    // Root's password is set last, and then the server is made read-only again.
    await eventually('the new password works', 30, async () => {
      const [state] = await sqlAs('root', 'root2', pod.port, ['SELECT @@super_read_only AS readonly']);
      return state?.readonly === 1;
    });
    assert.equal((await sqlAs('mysql_operator', operator, pod.port, ['SELECT 1'])).length, 1);
    await assert.rejects(sqlAs('mysql_operator', ACCESS.operator.password, pod.port, ['SELECT 1']), {
      code: 'ER_ACCESS_DENIED_ERROR',
    });
    const [state = assert.fail()] = await sqlAs('root', 'root2', pod.port, [
      'SELECT @@global.gtid_executed AS executed, @@super_read_only AS readonly',
    ]);
    assert.deepEqual({ ...state }, { executed: '', readonly: 1 });
    await machine.remove([pod]);
  });

  test('a mysqld or tools.sh that dies is restarted within the container, but a mysqld that keeps dying ends the container', async () => {
    const pod = await machine.started(0);
    await pod.signal('SIGKILL');
    await eventually('the crash is told', 30, async () => pod.log.includes('mysqld ended with 137 (1 times'));
    await answers(pod);

    const [tools = assert.fail(pod.log)] = await processesOf(pod, 'tools.sh');
    process.kill(tools, 'SIGKILL');
    await eventually('another one runs', 30, async () => {
      const [other] = await processesOf(pod, 'tools.sh');
      return other !== undefined && other !== tools;
    });
    await pod.setSecret('o4', 'r4', 'root4');
    await eventually('it serves the agent', 30, () =>
      sqlAs('root', 'root4', pod.port, ['SELECT 1']).then(() => true),
    );

    for (let crash = 2; crash <= 6; crash += 1) {
      await eventually(
        'mysqld runs',
        30,
        async () => (await pod.mysqldPid()) > 0 && alive(await pod.mysqldPid()),
      );
      await pod.signal('SIGKILL');
      await eventually('the crash is told', 30, async () => pod.log.includes(`(${crash} times`));
    }
    await eventually('the container ends', 20, async () => !pod.running);
    assert.equal(await pod.stop(), 1);
    await eventually('nothing is left', 20, async () => (await processesOf(pod, 'tools.sh')).length === 0);
    await machine.remove([pod]);
  });

  test('a setting that mysqld does not know is named as the reason why the container ends', {
    skip: without('check of settings', '8.0.16'),
  }, async () => {
    const pod = await machine.pod(0);
    await pod.prepare();
    await pod.configure({ max_conections: '100' });
    pod.start();
    await eventually('the container ends', 60, async () => !pod.running);
    assert.match(pod.log, /\n.*mysqld does not take its settings: unknown variable 'max_conections=100'/);
    await machine.remove([pod]);
  });

  test('the agent backs off from a Secret password that the server refuses, and sets a corrected one at once', async () => {
    const pod = await machine.started(0);
    await pod.sql('SET GLOBAL super_read_only = OFF', PASSWORD_POLICY, 'SET GLOBAL super_read_only = ON');
    pod.log = '';
    const began = performance.now();
    await pod.setSecret('o', 'r', 'root');
    await eventually('it is refused twice', 60, async () =>
      /accounts not set.*accounts not set/s.test(pod.log),
    );
    // After a refused password, the agent waits 10 s before it retries, counted from the start of that round
    // of its polling loop.
    assert.ok(performance.now() - began > 8_000, 'the second attempt had no backoff');
    // The agent waits 20 s after the second refusal, so it must make no third attempt during this pause.
    await pause(13_000);
    assert.equal(pod.log.match(/accounts not set/g)?.length, 2);
    await pod.setSecret('Long-enough-1', 'Long-enough-2', 'Long-enough-3');
    await eventually('the accounts are set', 12, async () => pod.log.includes('accounts set again'));
    // In this Secret only root's password is too weak. The agent has set the operator's new password by the
    // time root's is refused, so reverting the Secret must restore the operator's old one.
    pod.log = '';
    await pod.setSecret('Another-one-1', 'Another-one-2', 'root');
    await eventually('it is refused', 12, async () => pod.log.includes('accounts not set'));
    await pod.setSecret('Long-enough-1', 'Long-enough-2', 'Long-enough-3');
    await eventually('the old password works', 12, () =>
      sqlAs('mysql_operator', 'Long-enough-1', pod.port, ['SELECT 1']).then(() => true),
    );
    await machine.remove([pod]);
  });

  test('if the credentials Secret changes during a long write, the new passwords are set once the write ends, and the member is left with super_read_only on', async () => {
    const pod = await machine.started(0);
    await pod.sql(
      'SET GLOBAL super_read_only = OFF',
      'SET SESSION sql_log_bin = 0',
      'CREATE DATABASE shop',
      'CREATE TABLE shop.t (a INT PRIMARY KEY)',
    );
    const write = pod.sql('SET SESSION sql_log_bin = 0', 'INSERT INTO shop.t SELECT SLEEP(15)');
    await pod.setSecret('o3', 'r3', 'root3');
    await write;
    await eventually('the accounts are set', 12, async () => pod.log.includes('accounts set again'));
    const [state] = await sqlAs('root', 'root3', pod.port, ['SELECT @@super_read_only AS readonly']);
    assert.equal(state?.readonly, 1);
    await machine.remove([pod]);
  });

  test("a killed server restarts despite its socket's stale lock file, even if another process now has the pid in it", async () => {
    const pod = await machine.started(0);
    for (const left of [`${process.pid}\n`, '']) {
      await pod.kill();
      await writeFile(join(pod.folder, 'run', 'mysqld.sock.lock'), left);
      pod.log = '';
      pod.start();
      await answers(pod);
      assert.doesNotMatch(pod.log, /mysqld ended/);
    }
    await machine.remove([pod]);
  });

  test('a container that gets SIGTERM just before mysqld starts exits cleanly', async () => {
    const pod = await machine.started(0);
    await pod.stop();
    const accounts = join(pod.folder, 'run', 'scripts', 'accounts.sh');
    const reached = join(pod.folder, 'run', 'reached');
    await writeFile(accounts, `touch ${reached}; sleep 1\n${await readFile(accounts, 'utf8')}`);
    pod.start();
    await eventually('the accounts are written', 20, async () => existsSync(reached));
    assert.equal(await Promise.race([pod.stop(), pause(30_000, 'it runs on', { ref: false })]), 0);
    await machine.remove([pod]);
  });

  test('a member bootstraps its group under sql_mode NO_BACKSLASH_ESCAPES, whatever characters its passwords contain', async () => {
    const pod = await machine.started(0);
    await pod.configure({ sql_mode: 'ANSI,NO_BACKSLASH_ESCAPES' });
    await pod.replace();
    await answers(pod);
    await membersOf(pod).bootstrap(pod.member, ACCESS, { expected: '' }, signal);
    await eventually('it is ready', 20, async () => (await probe(pod)).ready);
    await machine.remove([pod]);
  });

  test("an edit of my.cnf in the ConfigMap alone takes effect in a member's next pod, not when mysqld or its container restarts", async () => {
    const pod = await machine.started(0);
    const longQueries = async () => {
      await answers(pod);
      const [row = assert.fail()] = await pod.sql('SELECT @@global.long_query_time AS seconds');
      return Number(row.seconds);
    };
    await pod.configure({ long_query_time: '7' });
    await pod.signal('SIGKILL');
    await eventually('the crash is told', 30, async () => pod.log.includes('mysqld ended with 137'));
    assert.equal(await longQueries(), 10);
    await pod.stop();
    pod.start();
    assert.equal(await longQueries(), 10);
    await pod.replace();
    assert.equal(await longQueries(), 7);
    await machine.remove([pod]);
  });

  test('a member that is killed while a clone is deleting its old data is reported as halfCloned, and still is after a second clone has failed', {
    skip: without('clone', '8.0.17'),
  }, async () => {
    const pods = [await machine.started(0), await machine.started(1)] as const;
    const [donor, pod] = pods;
    const members = membersOf(...pods);
    const tables = Array.from(
      { length: 300 },
      (_, table) => `CREATE TABLE own.t${table} (v INT PRIMARY KEY)`,
    );
    await pod.sql('SET GLOBAL super_read_only = OFF', 'CREATE DATABASE own', ...tables);
    const rebuilt = members.rebuild(pod.member, ACCESS, donor.member, signal);
    await eventually('tables are gone', 60, async () => (await readdir(join(pod.data, 'own'))).length < 250);
    await pod.signal('SIGKILL');
    await rebuilt;
    await answers(pod);
    const state = async () => {
      const [reported] = await members.report([pod.member], ACCESS, signal);
      return reported?.answered && [reported.halfCloned, reported.cloning, reported.executed !== ''];
    };
    // The member is half cloned and no longer cloning. It still reports its old GTIDs, although the clone has
    // dropped some of its tables.
    assert.deepEqual(await state(), [true, false, true]);

    // A donor refuses a clone while its packets are limited to less than 2 MiB.
    await donor.sql('SET GLOBAL max_allowed_packet = 1048576');
    await assert.rejects(members.rebuild(pod.member, ACCESS, donor.member, signal));
    assert.deepEqual(await state(), [true, false, false]);
    await machine.remove(pods);
  });

  test("a member's readiness probe passes when it is ONLINE in a group with a majority, and costs less than 30 ms of CPU", async (t) => {
    const pod = await machine.started(0);
    // Retry, because the agent's first check may have come before the server listened.
    const offline = await eventually('it has been looked at', 20, async () => {
      const reported = await probe(pod);
      return reported.stdout.startsWith('OFFLINE') && reported;
    });
    // A server outside a group lists either itself or no member.
    assert.match(offline.stdout, /^OFFLINE -, 0 of [01] unreachable\n$/);
    assert.equal(offline.ready, false);
    await membersOf(pod).bootstrap(pod.member, ACCESS, { expected: '' }, signal);
    const online = await eventually('it is ready', 20, async () => {
      const reported = await probe(pod);
      return reported.ready && reported;
    });
    assert.equal(online.stdout, 'ONLINE PRIMARY, 0 of 1 unreachable\n');

    const rounds = 20;
    const spent = cpuOfChildren();
    for (let round = 0; round < rounds; round += 1) await probe(pod);
    const each = (cpuOfChildren() - spent) / rounds;
    t.diagnostic(`${each} ms of CPU a question`);
    assert.ok(each < 30, `${each} ms`);

    await pod.signal('SIGSTOP');
    const silent = await eventually('a server that hangs is not ready', 20, async () => {
      const reported = await probe(pod);
      return !reported.ready && reported;
    });
    assert.match(silent.stdout, /^(DOWN|last seen)/);
    await pod.signal('SIGCONT');
    await machine.remove([pod]);
  });

  test('the agent keeps only one connection at a time when the server hangs', async () => {
    const pod = await machine.started(0);
    const agent = pod.agentPid ?? assert.fail();
    await eventually('it is connected', 20, async () => (await unixSocketsOf(agent)) === 1);
    await pod.signal('SIGSTOP');
    await eventually('it is noticed', 20, async () => (await probe(pod)).stdout.startsWith('DOWN'));
    await pause(12_000);
    const connections = await unixSocketsOf(agent);
    await pod.signal('SIGCONT');
    assert.ok(connections <= 1, `${connections} connections`);
    await machine.remove([pod]);
  });

  test('a Secret that changes during a backup takes effect afterwards, and meanwhile the member stays ready and read-only', async () => {
    const pod = await machine.started(0);
    await membersOf(pod).bootstrap(pod.member, ACCESS, { expected: '' }, signal);
    await eventually('it is ready', 20, async () => (await probe(pod)).ready);
    await pod.sql('SET GLOBAL super_read_only = ON');
    const lock = atLeast('8.0.0') ? 'LOCK INSTANCE FOR BACKUP' : 'FLUSH TABLES WITH READ LOCK';
    const backup = pod.sql(lock, 'SELECT SLEEP(20)');
    await pod.setSecret('o2', 'r2', 'root2');
    await pause(15_000);
    const during = await probe(pod);
    assert.ok(during.ready, during.stdout);
    assert.equal((await pod.sql('SELECT @@super_read_only AS readonly'))[0]?.readonly, 1);
    await backup;
    await eventually('the new password works', 30, () =>
      sqlAs('mysql_operator', 'o2', pod.port, ['SELECT 1']).then(() => true),
    );
    await machine.remove([pod]);
  });

  test('a primary switches over to another member before its pod stops', async () => {
    const pods = [await machine.started(0), await machine.started(1)] as const;
    const [first, second] = pods;
    const members = membersOf(...pods);
    await members.bootstrap(first.member, ACCESS, { expected: '' }, signal);
    await members.join(second.member, ACCESS, [first.member], signal);
    // Wait until the readiness probe shows two members, because stop.sh reads the same state from the agent
    // to decide whether it can switch over.
    await eventually('both are ready', 60, async () => {
      const { ready, stdout } = await probe(first);
      return ready && /0 of 2 unreachable/.test(stdout) && (await probe(second)).ready;
    });
    const way = atLeast('8.0.13') ? /handing over to / : /leaving the group/;
    await first.run('stop.sh');
    assert.match(first.log, way);
    // Before 8.0.13 there is no switchover command, so the election takes another moment.
    await eventually('the other one is the primary', atLeast('8.0.13') ? 0 : 10, async () => {
      const [report] = await members.report([second.member], ACCESS, signal);
      return report?.answered && report.role === 'PRIMARY';
    });
    assert.equal(await first.stop(), 0);
    // A member that is alone has no other member to switch over to.
    await eventually('it is alone', 30, async () => {
      const { stdout } = await probe(second);
      return stdout === 'ONLINE PRIMARY, 0 of 1 unreachable\n';
    });
    await second.run('stop.sh');
    assert.doesNotMatch(second.log, way);
    assert.equal(await second.stop(), 0);
    await machine.remove(pods);
  });

  test('the agent repeats a notification to the operator until it is accepted, and then stops', async () => {
    const answers: number[] = [];
    let status = 204;
    const server = createServer((_request, response) => {
      answers.push(status);
      response.writeHead(status).end();
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    server.unref();
    const pod = await machine.started(0, `http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    status = 503;
    await membersOf(pod).bootstrap(pod.member, ACCESS, { expected: '' }, signal);
    await eventually('it is ready', 20, async () => (await probe(pod)).ready);
    await pause(3_000);
    status = 204;
    await eventually('it is told again', 20, async () => answers.at(-1) === 204);
    const reported = answers.length;
    await pause(12_000);
    assert.equal(answers.length, reported);
    server.close();
    server.closeAllConnections();
    await machine.remove([pod]);
  });

  test('the agent sends the operator CloudEvents about changes and problems, repeats a lasting problem with backoff, and keeps working if nothing receives them', async () => {
    const events: IncomingHttpHeaders[] = [];
    const server = createServer((request, response) => {
      events.push(request.headers);
      response.writeHead(202).end();
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const pod = await machine.started(0, `http://127.0.0.1:${port}/`);
    await eventually('it tells that it is OFFLINE', 20, async () => events.length > 0);
    const [first = assert.fail()] = events;
    assert.deepEqual(
      Object.fromEntries(Object.entries(first).filter(([name]) => /^(ce-(?!id)|content-length)/.test(name))),
      {
        'ce-specversion': '1.0',
        'ce-type': 'com.example.mysql.nudge',
        'ce-source': '/mysql/shop/db/db-0',
        'ce-subject': 'shop/db',
        'content-length': '0',
      },
    );
    // The agent's first notification may be about the server's start. After that the state stays the same, so
    // each further notification repeats the same problem.
    await eventually('its state is known', 20, async () => (await probe(pod)).stdout.startsWith('OFFLINE'));
    await pause(1_500);
    const before = events.length;
    await eventually('it tells of its trouble again', 20, async () => events.length > before);
    const since = performance.now();
    await eventually('and again', 40, async () => events.length > before + 1);
    assert.ok(performance.now() - since > 19_000);
    assert.equal(new Set(events.map((headers) => headers['ce-id'])).size, events.length);

    server.close();
    server.closeAllConnections();
    await membersOf(pod).bootstrap(pod.member, ACCESS, { expected: '' }, signal);
    await eventually('it goes on watching', 20, async () => (await probe(pod)).ready);
    await machine.remove([pod]);
  });
});

async function probe(pod: Pod): Promise<{ ready: boolean; stdout: string }> {
  try {
    const { stdout } = await pod.run('probe.sh');
    return { ready: true, stdout };
  } catch (error) {
    return { ready: false, stdout: String((error as { stdout?: string }).stdout ?? '') };
  }
}

/**
 * Returns the milliseconds of CPU that this process's exited children used. proc_pid_stat(5) gives cutime and
 * cstime in hundredths of a second.
 */
function cpuOfChildren(): number {
  const stat = execFileSync('cat', [`/proc/${process.pid}/stat`], { encoding: 'utf8' });
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) * 10;
}

const alive = (pid: number): boolean => existsSync(`/proc/${pid}/stat`);

/**
 * Returns the process IDs of one of this pod's scripts, without its subshells, which have the same command
 * line.
 */
async function processesOf(pod: Pod, script: string): Promise<number[]> {
  const path = join(pod.folder, 'run', 'scripts', script);
  const parents = new Map<string, string>();
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    // The process may have exited since /proc was listed.
    const line = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
    const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '');
    const parent = stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1];
    if (line.split('\0')[1] === path && parent) parents.set(pid, parent);
  }
  return [...parents].filter(([, parent]) => !parents.has(parent)).map(([pid]) => Number(pid));
}

/**
 * Counts a process's Unix sockets, except for its standard streams, which Node also implements with such
 * sockets.
 */
async function unixSocketsOf(pid: number): Promise<number> {
  const files = (await readdir(`/proc/${pid}/fd`)).filter((fd) => Number(fd) > 2);
  // The process may have closed a file since the folder was listed.
  const open = await Promise.all(files.map((fd) => readlink(`/proc/${pid}/fd/${fd}`).catch(() => '')));
  const table = (await readFile(`/proc/${pid}/net/unix`, 'utf8')).split('\n');
  return table.filter((row) => open.includes(`socket:[${row.split(/ +/)[6]}]`)).length;
}

async function filesIn(folder: string, names: RegExp): Promise<[name: string, content: string][]> {
  const files = (await readdir(folder)).filter((name) => names.test(name));
  return Promise.all(
    files.map(async (name): Promise<[string, string]> => [name, await readFile(join(folder, name), 'utf8')]),
  );
}
