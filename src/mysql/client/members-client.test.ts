/**
 * Tests the statements that the reconciler sends to each MySQL version. test/contract/members.test.ts runs
 * them on real servers.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { describe, test } from 'node:test';
import { CERTIFICATES } from '../../../test/support/pair.ts';
import { SCRIPTED_UUID, scriptedServer } from '../../../test/support/scripted-server.ts';
import { adminPortOf } from '../../api/object-names-labels-and-ports.ts';
import { freePorts } from '../../dev/fakes/processes/index.ts';
import type { Access, Member } from '../members-interface.ts';
import { MysqlMembers } from './members-client.ts';

const ACCESS: Access = {
  operator: { user: 'o', password: 'p' },
  replication: { user: 'r', password: 's' },
  groupName: '5f0c1b1e-6f0a-4c39-9a35-0b7b6f8f5a01',
  certificates: CERTIFICATES,
};
const { signal } = new AbortController();
const memberAt = (ordinal: number): Member => ({
  name: `db-${ordinal}`,
  ordinal,
  address: '127.0.0.1',
  host: `db-${ordinal}.db-nodes`,
});

/**
 * Creates a client with long timeouts, so that commands complete before they return even on a busy machine.
 */
const membersAt = (portOf: (member: Member) => number) =>
  new MysqlMembers({ portOf, deadline: 20_000, timeout: 20_000 });

/** Starts a fake server on which no other reconciler holds the lock of joins and rebuilds. */
const unlockedServer = (version: string, answer?: Parameters<typeof scriptedServer>[1]) =>
  scriptedServer(version, (statement) =>
    statement.endsWith(' AS locked') ? { locked: '1' } : answer?.(statement),
  );

/** True for statements that change the server, as opposed to queries. */
const isOfInterest = (statement: string) => /^(SET GLOBAL|CHANGE|START|STOP|CLONE)/.test(statement);

/**
 * Joins a fake server of the version `joiner` to one of the version `seed`, and returns the statements that
 * the joiner receives. `stacks` holds the joiner's and then the group's
 * group_replication_communication_stack, which exists since MySQL 8.0.27.
 */
async function join(
  joiner: string,
  seed: string,
  stacks: readonly [string, string] = ['MYSQL', 'MYSQL'],
): Promise<readonly string[]> {
  const start = (version: string, stack: string) =>
    unlockedServer(version, (statement) =>
      statement.endsWith('communication_stack AS stack') ? { stack } : undefined,
    );
  await using first = await start(joiner, stacks[0]);
  await using second = await start(seed, stacks[1]);
  const members = membersAt(({ ordinal }) => [first, second][ordinal]?.port ?? 0);
  await members.join(memberAt(0), ACCESS, [memberAt(1)], signal);
  return first.reported.filter(isOfInterest).map((statement) => statement.replace(`:${second.port}`, ':SQL'));
}

const MASTER =
  "CHANGE MASTER TO MASTER_USER = 'r', MASTER_PASSWORD = 's' FOR CHANNEL 'group_replication_recovery'";
const SOURCE =
  "CHANGE REPLICATION SOURCE TO SOURCE_USER = 'r', SOURCE_PASSWORD = 's' FOR CHANNEL 'group_replication_recovery'";
const seeds = (port: string) => [
  'SET GLOBAL group_replication_bootstrap_group = OFF',
  `SET GLOBAL group_replication_group_seeds = '127.0.0.1:${port}'`,
];
const CLONE = 'SET GLOBAL group_replication_clone_threshold = DEFAULT';
const START = 'START GROUP_REPLICATION';
const OVER_XCOM = [
  "SET GLOBAL group_replication_communication_stack = 'XCOM'",
  "SET GLOBAL group_replication_local_address = '127.0.0.1:33061'",
];

describe('a member that joins', () => {
  test('a joining member on MySQL 5.7 or early 8.0 gets only statements that its version supports', async () => {
    assert.deepEqual(await join('5.7.44', '5.7.44'), [...seeds('33061'), MASTER, START]);
    assert.deepEqual(await join('8.0.16', '8.0.16'), [...seeds('33061'), MASTER, START]);
    assert.deepEqual(await join('8.0.26', '8.0.26'), [...seeds('33061'), SOURCE, CLONE, START]);
  });

  test('a joining member on MySQL 8.4 contacts its seeds on the SQL port', async () => {
    assert.deepEqual(await join('8.4.3', '8.4.3'), [...seeds('SQL'), SOURCE, CLONE, START]);
  });

  test('a joining member switches to the XCom stack when its group uses it, so that an upgrade from before 8.0.27 can proceed', async () => {
    const expected = [...seeds('33061'), SOURCE, ...OVER_XCOM, CLONE, START];
    assert.deepEqual(await join('8.0.27', '5.7.44'), expected);
    assert.deepEqual(await join('8.4.3', '8.0.26'), expected);
    // The group still uses XCom, and its members were upgraded before the joiner.
    assert.deepEqual(await join('8.4.3', '8.4.3', ['MYSQL', 'XCOM']), expected);
  });

  test('a joining member switches from XCom back to the MYSQL communication stack when its group uses that', async () => {
    const reported = await join('8.4.3', '8.4.3', ['XCOM', 'MYSQL']);
    assert.ok(
      reported.includes("SET GLOBAL group_replication_communication_stack = 'MYSQL'"),
      reported.join('\n'),
    );
  });
});

describe('a member whose agent reports a cut link', () => {
  /** Returns true if the join starts Group Replication. The first `silentReads` find no agent's values. */
  async function starts({ state = 'OFFLINE', more = {}, silentReads = 0, hasJustStopped = false }) {
    let reads = 0;
    const published = () =>
      ++reads > silentReads ? { name: 'cut_off_from', value: SCRIPTED_UUID } : undefined;
    await using joiner = await unlockedServer('8.4.3', (statement) => {
      if (statement.includes('user_variables_by_thread')) return published();
      if (hasJustStopped && statement.includes('MY-011651')) return { 1: '1' };
      return statement.includes('MEMBER_STATE') ? { id: SCRIPTED_UUID, state } : undefined;
    });
    await using seed = await scriptedServer('8.4.3', () => undefined);
    const members = membersAt(({ ordinal }) => [joiner, seed][ordinal]?.port ?? 0);
    await members.join({ ...memberAt(0), ...more }, ACCESS, [memberAt(1)], signal);
    return joiner.reported.includes(START);
  }

  test('the member joins only if the decision knew of the link, and no STOP has come between', async () => {
    const more = { hasCutLink: true };
    const results = [await starts({}), await starts({ more }), await starts({ more, state: 'ERROR' })];
    assert.deepEqual(results, [false, true, false]);
  });

  test("a join waits for the agent's values only just after Group Replication has stopped", async () => {
    assert.equal(await starts({ silentReads: 1, hasJustStopped: true }), false);
    assert.equal(await starts({ silentReads: 1 }), true);
  });
});

test('a member that bootstraps a group uses the MYSQL communication stack, even when its last group used XCom', async () => {
  await using server = await scriptedServer('8.4.3', (statement) => {
    if (statement.endsWith('communication_stack AS stack')) return { stack: 'XCOM' };
    return statement.endsWith('gtid_executed AS executed') ? { executed: '' } : undefined;
  });
  const members = membersAt(() => server.port);
  await members.bootstrap(memberAt(0), ACCESS, { expected: '' }, signal);
  assert.deepEqual(
    server.reported.filter((one) => /communication_stack =|local_address =/.test(one)),
    [
      "SET GLOBAL group_replication_communication_stack = 'MYSQL'",
      `SET GLOBAL group_replication_local_address = '127.0.0.1:${server.port}'`,
    ],
  );
});

test("a member uses mysqld's admin port for Group Replication traffic, and falls back to the SQL port if the admin port is closed to other members", async () => {
  for (const isClosed of [false, true]) {
    let own = {};
    await using server = await scriptedServer('8.4.3', (statement) => {
      if (statement.startsWith('SELECT @@admin_address')) return own;
      return statement.endsWith('gtid_executed AS executed') ? { executed: '' } : undefined;
    });
    const adminPort = adminPortOf(server.port);
    const [from, to] = isClosed ? [adminPort, server.port] : [server.port, adminPort];
    own = { host: '127.0.0.1', port: `${adminPort}`, address: `127.0.0.1:${from}` };
    const member = { ...memberAt(0), ...(isClosed && { isAdminPortClosed: isClosed }) };
    await membersAt(() => server.port).bootstrap(member, ACCESS, { expected: '' }, signal);
    assert.ok(server.reported.includes(`SET GLOBAL group_replication_local_address = '127.0.0.1:${to}'`));
  }
});

const asksForEndpoint = (statement: string) =>
  statement.startsWith('SELECT IF(@@global.group_replication_local_address');
const aSeed = (address?: string) =>
  unlockedServer('8.4.3', (statement) => {
    if (statement.includes('communication_stack')) return { stack: 'MYSQL' };
    return address && asksForEndpoint(statement) ? { address } : undefined;
  });

test('a joining member uses only the seeds on the administrative port when some members of the group listen there', async () => {
  await using joiner = await aSeed();
  await using old = await aSeed();
  await using current = await aSeed('127.0.0.1:33062');
  const members = membersAt(({ ordinal }) => [joiner, old, current][ordinal]?.port ?? assert.fail());
  await members.join(memberAt(0), ACCESS, [memberAt(1), memberAt(2)], signal);
  assert.ok(joiner.reported.includes("SET GLOBAL group_replication_group_seeds = '127.0.0.1:33062'"));
});

test('a rebuild clones from the address and port that the donor serves, and stops nothing if the donor does not respond', async () => {
  await using member = await unlockedServer('8.4.3');
  await using donor = await scriptedServer('8.4.3', (statement) =>
    statement.endsWith(' AS admin') ? { admin: '1' } : undefined,
  );
  const [closed = 0] = await freePorts(1);
  const members = membersAt(({ ordinal }) => [member.port, donor.port][ordinal] ?? closed);
  await assert.rejects(members.rebuild(memberAt(0), ACCESS, memberAt(2), signal), /cannot clone db-2/);
  assert.deepEqual(member.reported.filter(isOfInterest), []);
  await members.rebuild(memberAt(0), ACCESS, memberAt(1), signal);
  assert.equal(
    member.reported.at(-1),
    `CLONE INSTANCE FROM 'r'@'127.0.0.1':${adminPortOf(donor.port)} IDENTIFIED BY 's' REQUIRE SSL`,
  );
});

test('a join and a rebuild change nothing on a member while another reconciler joins or rebuilds it', async () => {
  await using member = await scriptedServer('8.4.3', (statement) => {
    if (statement.endsWith(' AS locked')) return { locked: '0' };
    return statement.endsWith(' AS held') ? { held: '1' } : undefined;
  });
  await using donor = await aSeed();
  const members = membersAt(({ ordinal }) => [member, donor][ordinal]?.port ?? assert.fail());
  await members.rebuild(memberAt(0), ACCESS, memberAt(1), signal);
  await members.join(memberAt(0), ACCESS, [memberAt(1)], signal);
  assert.deepEqual(member.reported.filter(isOfInterest), []);
});

async function relaysTo(target: number, ports: readonly number[]): Promise<AsyncDisposable> {
  const relays = new AsyncDisposableStack();
  for (const port of ports) {
    const relay = createServer((near) => pipeline(near, connect(target, '127.0.0.1'), near, () => undefined));
    await once(relays.use(relay).listen(port, '127.0.0.1'), 'listening');
  }
  return relays;
}

test("when there is no other member to probe it, a member's admin port counts as usable for Group Replication only if the operator can connect to it", async () => {
  const [port = 0] = await freePorts(1);
  const adminPort = adminPortOf(port);
  for (const listens of [true, false]) {
    await using server = await scriptedServer('8.4.3', (statement) =>
      statement.startsWith('SELECT @@admin_address')
        ? { host: '127.0.0.1', port: `${adminPort}` }
        : undefined,
    );
    await using _ = await relaysTo(server.port, listens ? [port, adminPort] : [port]);
    assert.equal(await membersAt(() => port).probeAdminPort(memberAt(0), ACCESS, [], signal), listens);
  }
});

test("a member's admin port counts as usable for Group Replication only if the agent of every other member reports that it can connect to it", async () => {
  const aPeer = (value: string) =>
    scriptedServer('8.4.3', (statement) => {
      if (statement === 'SELECT CONNECTION_ID()') return { id: '7' };
      return statement.includes('user_variables_by_thread') ? { name: 'probes', value } : undefined;
    });
  let port = '';
  await using starter = await scriptedServer('8.4.3', (statement) =>
    statement.startsWith('SELECT @@admin_address') ? { host: '127.0.0.1', port } : undefined,
  );
  port = `${adminPortOf(starter.port)}`;
  await using open = await aPeer('7_open');
  await using closed = await aPeer('6_open 7_closed');
  await using silent = await aPeer('6_open');
  const members = membersAt(({ ordinal }) => [starter, open, closed, silent][ordinal]?.port ?? assert.fail());
  const probe = (peers: readonly number[], limit = signal) =>
    members.probeAdminPort(memberAt(0), ACCESS, peers.map(memberAt), limit);
  assert.deepEqual(await Promise.all([probe([1]), probe([1, 2]), probe([1, 3], AbortSignal.timeout(400))]), [
    true,
    false,
    false,
  ]);
});

describe('a failed connection to a seed', () => {
  const message =
    'Failed to establish MySQL client connection in Group Replication. Error establishing connection.';
  async function troubleAfter(
    times: number,
    { note = '', state = 'OFFLINE', bootstrapping = '0', logged = message } = {},
  ) {
    await using server = await scriptedServer('8.4.3', (statement) => {
      if (statement.includes('starts.times')) return { message: logged, times: `${times}`, ago: '9' };
      if (statement.includes('group_seeds AS note')) return { note, now: '10' };
      if (statement.includes('AS bootstrapping')) return { bootstrapping };
      return statement.includes('MEMBER_STATE') ? { id: SCRIPTED_UUID, state } : undefined;
    });
    const [report] = await membersAt(() => server.port).report([memberAt(0)], ACCESS, signal);
    assert.ok(report?.answered);
    assert.equal(report.state, state);
    return report.trouble;
  }

  test('the report of a member that cannot reach any seed names the port to open', async () => {
    assert.match(await troubleAfter(2), /closes 33062, open it/);
    assert.match(await troubleAfter(1, { note: `failed group 1 9 ${message}` }), /closes 33062, open it/);
  });

  test('the report of a member whose bootstrap cannot connect to itself names the port before the start has ended', async () => {
    assert.match(await troubleAfter(1, { bootstrapping: '1' }), /closes 33062, open it/);
  });

  test('the report of a member blames no firewall during its first join, or after the group has admitted it', async () => {
    assert.equal(await troubleAfter(1), '');
    assert.equal(await troubleAfter(2, { state: 'RECOVERING' }), '');
  });

  test('the report of a member quotes a seed that is up but refuses the connection only after a start has failed, and blames no firewall', async () => {
    const logged = message.replace('establishing connection', 'sending connection delegation command');
    assert.equal(await troubleAfter(1, { logged }), '');
    assert.equal(await troubleAfter(1, { logged, state: 'RECOVERING' }), '');
    assert.equal(await troubleAfter(2, { logged }), logged);
  });
});

test('bootstrapping from a member in ERROR stops Group Replication, commits the empty transaction that marks a new GTID history, turns super_read_only back on and starts the group', async () => {
  await using server = await scriptedServer('8.4.3', (statement) => {
    if (statement.includes('MEMBER_STATE')) return { id: SCRIPTED_UUID, state: 'ERROR' };
    return statement.endsWith('gtid_executed AS executed') ? { executed: '' } : undefined;
  });
  const members = membersAt(() => server.port);
  await members.bootstrap(memberAt(0), ACCESS, { expected: '', history: 'abc' }, signal);
  const reported = server.reported.filter((one) =>
    /(?<!transaction_)read_only =|gtid_next|^BEGIN|^COMMIT|^START|^STOP/.test(one),
  );
  assert.deepEqual(reported, [
    'STOP GROUP_REPLICATION',
    'SET GLOBAL super_read_only = OFF',
    "SET SESSION gtid_next = 'abc:1'",
    'BEGIN',
    'COMMIT',
    "SET SESSION gtid_next = 'AUTOMATIC'",
    'SET GLOBAL super_read_only = ON',
    'START GROUP_REPLICATION',
  ]);
});

describe('a member that answers', () => {
  test('a member reports how often Group Replication failed to start, even on versions without the error_log table', async () => {
    for (const version of ['5.7.44', '8.0.21']) {
      await using server = await scriptedServer(version, (statement) =>
        statement.includes("DIGEST_TEXT = 'START GROUP_REPLICATION'")
          ? { message: 'could not start', times: '7', ago: '12' }
          : undefined,
      );
      const members = membersAt(() => server.port);
      const [report = assert.fail()] = await members.report([memberAt(0)], ACCESS, signal);
      assert.ok(report.answered);
      assert.deepEqual([report.refused, report.trouble], [{ times: 7, secondsAgo: 12 }, 'could not start']);
    }
  });
});
