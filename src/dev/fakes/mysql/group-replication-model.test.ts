/**
 * Tests that the in-memory simulation of Group Replication reproduces each behaviour of real MySQL servers on
 * which the operator relies.
 */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { parseGtidSet } from '../../../mysql/gtid.ts';
import { GroupModel, type ModelOptions } from './group-replication-model.ts';
import type { Server } from './server.ts';

const GROUP = 'aaaaaaaa-0000-4000-8000-000000000000';

/** Creates a model with the pods db-0, db-1 and so on. Its clock advances only when the test says so. */
function aModel({
  size = 3,
  image = 'mysql:8.4',
  ...options
}: ModelOptions & { size?: number; image?: string } = {}) {
  const model = new GroupModel(options);
  const start = (ordinal: number, volume = `volume-${ordinal}`): Server => {
    const pod = `db-${ordinal}`;
    const server = model.start({
      namespace: 'shop',
      cluster: 'db',
      pod,
      host: `${pod}.db-nodes`,
      address: `10.0.0.${ordinal}`,
      image,
      volume,
    });
    return server;
  };
  const servers = Array.from({ length: size }, (_, ordinal) => start(ordinal));
  const reconcile = (milliseconds: number) => model.advance(model.now + milliseconds);
  const seeds = servers.map((server) => server.host);
  const server = (ordinal: number): Server => servers[ordinal] ?? assert.fail(`no db-${ordinal}`);
  reconcile(model.times.start);
  return { model, start, server, servers, reconcile, seeds };
}

/** Starts a group in which all members are ONLINE and db-0 is the primary. */
function aGroup(options: Parameters<typeof aModel>[0] = {}) {
  const world = aModel(options);
  const [first, ...others] = world.servers;
  world.model.bootstrap(first ?? assert.fail());
  for (const server of others) world.model.join(server, world.seeds);
  world.reconcile(world.model.times.recover);
  return world;
}

const states = (servers: readonly Server[]) =>
  servers.map(({ state, role }) => (role ? `${state} ${role}` : state));
const seenBy = (model: GroupModel, server: Server) =>
  server.peersAt(model.now, model.times.unreachable).map(({ state }) => state);
const executed = (...transactions: number[]) => parseGtidSet(transactions.map((n) => `${GROUP}:${n}`).join());

describe('a modelled server', () => {
  test('a simulated server answers once it has started, and is then OFFLINE and read-only', () => {
    const { model, start, reconcile } = aModel({ size: 0 });
    const server = start(0);
    assert.equal(server.isResponsive, false);
    reconcile(model.times.start);
    assert.deepEqual([server.isResponsive, server.state, server.believesWritable], [true, 'OFFLINE', false]);
  });

  test('a simulated server keeps its data and server_uuid on the same volume, and starts empty with a new server_uuid on a new one', () => {
    const { model, server, start } = aGroup({ size: 1 });
    model.write(server(0), GROUP);
    model.stop(server(0));
    const again = start(0);
    assert.equal(again.volume.uuid, server(0).volume.uuid);
    assert.deepEqual(again.volume.executed, executed(1));
    model.stop(again);
    const replaced = start(0, 'new-volume');
    assert.notEqual(replaced.volume.uuid, server(0).volume.uuid);
    assert.deepEqual(replaced.volume.executed, executed());
  });

  test('a simulated server can start from the volumes that an earlier model has saved', () => {
    const { model, server, start } = aGroup({ size: 1 });
    model.write(server(0), GROUP);
    assert.equal(server(0).volume.uuid, start(0).volume.uuid);
    const later = aModel({ size: 1, volumes: JSON.parse(JSON.stringify(model.volumes)) });
    assert.deepEqual(later.server(0).volume, server(0).volume);
  });

  test('a simulated server takes its MySQL version from the tag of its image', () => {
    const versions = [
      'mysql:8.4',
      'mysql:5.7.44',
      'registry:5000/mysql:8.0.37-debian',
      'mysql:9.1@sha256:12ab',
      'mysql',
    ].map((image) => aModel({ size: 1, image }).server(0).version);
    assert.deepEqual(versions, ['8.4.0', '5.7.44', '8.0.37', '9.1.0', '9.0.0']);
  });
});

describe('forming a group', () => {
  test('a simulated member that bootstraps is the primary at once, and a joiner is RECOVERING before it is ONLINE', () => {
    const { model, server, servers, seeds, reconcile } = aModel();
    model.bootstrap(server(0));
    model.join(server(1), seeds);
    assert.deepEqual(states(servers), ['ONLINE PRIMARY', 'RECOVERING SECONDARY', 'OFFLINE']);
    reconcile(model.times.recover);
    assert.deepEqual(states(servers), ['ONLINE PRIMARY', 'ONLINE SECONDARY', 'OFFLINE']);
    assert.deepEqual(seenBy(model, server(0)), ['ONLINE', 'ONLINE']);
  });

  test('every membership change in a simulated group creates a new view ID that all members share', () => {
    const { model, server, servers, reconcile, seeds } = aModel();
    const seen = new Set<string | undefined>();
    const look = () => {
      const ids = new Set(servers.flatMap(({ view }) => view?.id ?? []));
      assert.equal(ids.size, 1);
      seen.add([...ids][0]);
    };
    model.bootstrap(server(0));
    look();
    model.join(server(1), seeds);
    look();
    model.join(server(2), seeds);
    look();
    reconcile(model.times.recover);
    model.leave(server(2));
    look();
    assert.equal(seen.size, 4);
  });

  test('a simulated member that joins a group by binlog recovery also gets the transactions that are written during its recovery', () => {
    const { model, server, seeds, reconcile } = aModel();
    model.bootstrap(server(0));
    model.write(server(0), GROUP);
    model.join(server(1), seeds);
    model.write(server(0), GROUP);
    reconcile(model.times.recover);
    assert.deepEqual(server(1).volume.executed, executed(1, 2));
  });

  test('a simulated server cannot join when none of its seeds is in a group', () => {
    const { model, server, seeds } = aModel();
    model.join(server(1), seeds);
    assert.equal(server(1).state, 'OFFLINE');
    assert.match(server(1).trouble, /3092/);
  });

  test('a simulated server with transactions that the group lacks cannot join, so a bootstrap from the wrong member is noticed', () => {
    const { model, server, seeds, servers } = aGroup();
    model.write(server(0), GROUP);
    for (const one of servers) model.leave(one);
    server(2).volume.executed = executed();
    server(2).volume.received = executed();
    model.bootstrap(server(2));
    model.join(server(0), seeds);
    assert.equal(server(0).state, 'OFFLINE');
    assert.match(server(0).trouble, /transactions that the group does not have/);
    assert.equal(model.lostWrites('shop', 'db'), `${GROUP}:1`);
    assert.deepEqual(model.violations, []);
  });

  test('the Group Replication simulation records a safety violation when the members of one Mysql form two writable groups', () => {
    const { model, server } = aModel();
    model.bootstrap(server(0));
    model.bootstrap(server(1));
    assert.deepEqual(model.violations, ['shop/db: db-0 and db-1 are both writable']);
  });

  test('a simulated joiner goes to ERROR when its donors go away before it has recovered', () => {
    const { model, server, seeds, reconcile } = aModel();
    model.bootstrap(server(0));
    model.join(server(1), seeds);
    model.stop(server(0));
    reconcile(model.times.recover);
    assert.deepEqual([server(1).state, server(1).trouble], ['ERROR', 'found no member to recover from']);
  });
});

describe('a clone', () => {
  /**
   * Starts a group that db-1 must join by a clone, because db-0 has written and then purged its binary logs.
   */
  function aCloner(options: Parameters<typeof aModel>[0] = {}) {
    const world = aModel(options);
    world.model.bootstrap(world.server(0));
    world.model.write(world.server(0), GROUP);
    world.model.purge(world.server(0));
    world.model.join(world.server(1), world.seeds);
    return world;
  }

  test('a simulated joiner clones when the group has purged binlogs that it needs, then restarts and stays OFFLINE until it is joined again', () => {
    const { model, server, seeds, reconcile } = aCloner();
    const { uuid } = server(1).volume;
    assert.deepEqual([server(1).state, server(1).cloning], ['RECOVERING', true]);
    reconcile(model.times.clone);
    assert.deepEqual([server(1).isResponsive, server(0).view?.members.length], [false, 1]);
    reconcile(model.times.start);
    assert.deepEqual([server(1).isResponsive, server(1).state, server(1).cloning], [true, 'OFFLINE', false]);
    assert.deepEqual(server(1).volume.executed, executed(1));
    assert.equal(server(1).volume.uuid, uuid);
    model.join(server(1), seeds);
    assert.equal(server(1).cloning, false);
    reconcile(model.times.recover);
    assert.equal(server(1).state, 'ONLINE');
  });

  test('a simulated member that joins a group clones a donor when the number of transactions that it lacks exceeds the clone threshold', () => {
    const { model, server, seeds } = aModel({ cloneThreshold: 1 });
    model.bootstrap(server(0));
    model.write(server(0), GROUP);
    model.join(server(1), seeds);
    model.write(server(0), GROUP);
    model.join(server(2), seeds);
    assert.deepEqual([server(1).cloning, server(2).cloning], [false, true]);
  });

  test('a simulated donor refuses a second clone while it serves one', () => {
    const { model, server, seeds, reconcile } = aCloner();
    model.join(server(2), seeds);
    assert.deepEqual([server(1).cloning, server(2).cloning], [true, false]);
    assert.match(server(2).trouble, /Too many concurrent clone operations/);
    reconcile(model.times.clone);
    model.join(server(2), seeds);
    assert.equal(server(2).cloning, true);
  });

  test('a simulated MySQL 5.7 joiner that needs purged binlogs goes to ERROR, because it cannot clone', () => {
    const { server } = aCloner({ image: 'mysql:5.7' });
    assert.equal(server(1).state, 'ERROR');
    assert.match(server(1).trouble, /binary log/);
  });

  test('a simulated clone fails when its donor goes away', () => {
    const { model, server, reconcile } = aCloner();
    model.stop(server(0));
    reconcile(model.times.clone);
    assert.equal(server(1).state, 'ERROR');
    assert.match(server(1).trouble, /donor went away/);
  });

  test('a simulated clone fails when its donor is killed, even if the donor runs again before its end', () => {
    const { model, server, reconcile } = aCloner();
    model.kill(server(0));
    reconcile(model.times.clone);
    assert.equal(server(0).process, 'running');
    assert.match(server(1).trouble, /donor went away/);
  });

  test('a simulated clone that a restart interrupts leaves the joiner without data', () => {
    const { model, server, reconcile } = aCloner();
    model.kill(server(1));
    reconcile(model.times.clone + model.times.start);
    assert.deepEqual([server(1).state, server(1).isResponsive], ['OFFLINE', true]);
    assert.deepEqual(server(1).volume.executed, executed());
  });

  test("a simulated clone removes a member's errant transactions, so that it can join again", () => {
    const { model, server, seeds, reconcile } = aGroup();
    model.leave(server(2));
    model.writeErrant(server(2));
    model.join(server(2), seeds);
    assert.match(server(2).trouble, /transactions that the group does not have/);
    model.clone(server(2), server(1));
    reconcile(model.times.clone + model.times.start);
    model.join(server(2), seeds);
    reconcile(model.times.recover);
    assert.deepEqual(states([server(2)]), ['ONLINE SECONDARY']);
  });
});

describe('failover', () => {
  test('in the Group Replication simulation, a killed primary is UNREACHABLE after 5 s, and is expelled and replaced after 6.5 s with no acknowledged write lost', () => {
    const { model, server, servers, reconcile } = aGroup();
    assert.equal(model.write(server(0), GROUP), true);
    model.kill(server(0));
    reconcile(4_999);
    assert.deepEqual(seenBy(model, server(1)), ['ONLINE', 'ONLINE', 'ONLINE']);
    reconcile(1);
    assert.deepEqual(seenBy(model, server(1)), ['UNREACHABLE', 'ONLINE', 'ONLINE']);
    reconcile(1_499);
    assert.deepEqual(states(servers), ['OFFLINE', 'ONLINE SECONDARY', 'ONLINE SECONDARY']);
    reconcile(1);
    assert.deepEqual(states(servers), ['OFFLINE', 'ONLINE PRIMARY', 'ONLINE SECONDARY']);
    assert.equal(model.lostWrites('shop', 'db'), '');
    assert.deepEqual(model.violations, []);
  });

  test('the speed factor of the Group Replication model shortens a simulated failover', () => {
    const { model, server, reconcile } = aGroup({ speed: 10 });
    model.kill(server(0));
    reconcile(650);
    assert.deepEqual(states([server(1)]), ['ONLINE PRIMARY']);
  });

  test('a restarted simulated member stays OFFLINE when another member joins before the group has expelled it', () => {
    const { model, server, start, reconcile, seeds } = aGroup();
    model.kill(server(1));
    reconcile(model.times.start);
    const fourth = start(3);
    reconcile(model.times.start);
    model.join(fourth, seeds);
    assert.deepEqual([server(1).state, server(1).view], ['OFFLINE', undefined]);
    reconcile(model.times.expel);
    assert.equal(server(0).view?.members.includes(server(1)), false);
  });

  test('a simulated member that was killed and restarted cannot rejoin until the group has expelled its earlier incarnation', () => {
    const { model, server, seeds, reconcile } = aGroup();
    model.kill(server(0));
    reconcile(model.times.start);
    assert.deepEqual([server(0).isResponsive, server(0).state], [true, 'OFFLINE']);
    model.join(server(0), seeds);
    assert.match(server(0).trouble, /earlier incarnation/);
    reconcile(model.times.expel);
    model.join(server(0), seeds);
    reconcile(model.times.recover);
    assert.deepEqual(states([server(0)]), ['ONLINE SECONDARY']);
  });

  test('a simulated primary whose pod vanishes is replaced only after its expulsion, and one that is stopped is replaced at once', () => {
    const gone = aGroup();
    gone.model.vanish(gone.server(0));
    assert.equal(gone.model.server('shop', 'db-0'), undefined);
    assert.deepEqual(states([gone.server(1)]), ['ONLINE SECONDARY']);
    gone.reconcile(gone.model.times.expel);
    assert.deepEqual(states([gone.server(1)]), ['ONLINE PRIMARY']);

    const stopped = aGroup();
    stopped.model.stop(stopped.server(0));
    assert.deepEqual(states([stopped.server(1)]), ['ONLINE PRIMARY']);
  });

  test('a newly elected simulated primary applies the transactions that it had received but not yet applied', () => {
    const { model, server, reconcile } = aGroup();
    model.lag(server(1));
    model.write(server(0), GROUP);
    assert.deepEqual(server(1).volume.executed, executed());
    model.kill(server(0));
    reconcile(model.times.expel);
    assert.deepEqual(server(1).volume.executed, executed(1));
  });

  test('a simulated switchover moves the primary without a new view, and only to an ONLINE member', () => {
    const { model, server, servers, reconcile } = aGroup();
    const before = server(0).view?.id;
    assert.equal(model.setPrimary(server(0), server(2).volume.uuid), true);
    assert.deepEqual(states(servers), ['ONLINE SECONDARY', 'ONLINE SECONDARY', 'ONLINE PRIMARY']);
    assert.equal(server(0).view?.id, before);
    model.kill(server(1));
    reconcile(model.times.start);
    assert.equal(model.setPrimary(server(0), server(1).volume.uuid), false);
    assert.equal(model.setPrimary(server(0), 'nobody'), false);
  });
});

describe('a survivor without a majority', () => {
  /** Starts a group and kills db-1 and db-2 together, which leaves db-0 without a majority. */
  function aSurvivor() {
    const world = aGroup();
    world.model.kill(world.server(1));
    world.model.kill(world.server(2));
    return world;
  }

  test('a simulated primary without quorum still reports ONLINE and PRIMARY, sees its peers UNREACHABLE, and acknowledges no write', () => {
    const { model, server, reconcile } = aSurvivor();
    reconcile(model.times.expel);
    assert.deepEqual(states([server(0)]), ['ONLINE PRIMARY']);
    assert.deepEqual(seenBy(model, server(0)), ['ONLINE', 'UNREACHABLE', 'UNREACHABLE']);
    assert.equal(server(0).believesWritable, true);
    assert.equal(model.write(server(0), GROUP), false);
  });

  test('a simulated member without quorum does not let a restarted member join', () => {
    const { model, server, reconcile, seeds } = aSurvivor();
    reconcile(model.times.expel);
    model.join(server(1), seeds);
    assert.match(server(1).trouble, /cannot reach a member of the group/);
  });

  test('when a joiner dies while joining a simulated group of one, the remaining member stays ONLINE and lists no peer, but accepts no writes or joins', () => {
    const { model, server, reconcile, seeds } = aModel({ size: 3 });
    model.bootstrap(server(0));
    model.join(server(1), seeds);
    model.killWhileJoining(server(1));
    reconcile(model.times.expel);
    assert.deepEqual(states([server(0)]), ['ONLINE PRIMARY']);
    assert.deepEqual(seenBy(model, server(0)), ['ONLINE']);
    assert.equal(model.write(server(0), GROUP), false);
    model.join(server(2), seeds);
    assert.match(server(2).trouble, /cannot reach a member of the group/);
    reconcile(model.times.unreachableMajority);
    assert.deepEqual(states([server(0)]), ['ONLINE PRIMARY']);
  });

  test('a simulated member without quorum goes to ERROR after the unreachable-majority timeout, and can then bootstrap', () => {
    const { model, server, reconcile, seeds } = aSurvivor();
    reconcile(model.times.unreachable + model.times.unreachableMajority);
    assert.equal(server(0).state, 'ERROR');
    assert.deepEqual(seenBy(model, server(0)), ['ERROR', 'UNREACHABLE', 'UNREACHABLE']);
    model.bootstrap(server(0));
    model.join(server(1), seeds);
    reconcile(model.times.recover);
    assert.deepEqual(states([server(0), server(1)]), ['ONLINE PRIMARY', 'ONLINE SECONDARY']);
  });

  test('a simulated member that went to ERROR without quorum is expelled when the majority returns, and can then join again', () => {
    const { model, server, reconcile, seeds } = aGroup();
    const others = [server(1), server(2)];
    for (const other of others) model.pause(other);
    reconcile(model.times.unreachable + model.times.unreachableMajority);
    model.pause(server(0));
    model.resume(server(0));
    reconcile(model.times.unreachable);
    for (const other of others) model.resume(other);
    assert.deepEqual(seenBy(model, server(1)).toSorted(), ['ONLINE', 'ONLINE', 'UNREACHABLE']);
    model.join(server(0), seeds);
    assert.match(server(0).trouble, /an earlier incarnation is still in the group/);
    reconcile(model.times.expel);
    assert.deepEqual(states(others), ['ONLINE PRIMARY', 'ONLINE SECONDARY']);
    model.join(server(0), seeds);
    reconcile(model.times.recover);
    assert.deepEqual(seenBy(model, server(1)), ['ONLINE', 'ONLINE', 'ONLINE']);
  });

  test('a simulated group that regains quorum expels the member that is still unreachable', () => {
    const { model, server, reconcile } = aGroup();
    model.kill(server(1));
    model.cut(server(2));
    reconcile(model.times.expel + 1_000);
    assert.deepEqual(seenBy(model, server(0)), ['ONLINE', 'UNREACHABLE', 'UNREACHABLE']);
    model.heal(server(2));
    reconcile(model.times.expel - model.times.unreachable);
    assert.deepEqual(seenBy(model, server(0)), ['ONLINE', 'ONLINE']);
  });

  test('a simulated member without quorum leaves its group when it is told to', () => {
    const { model, server, reconcile } = aSurvivor();
    reconcile(model.times.expel);
    model.leave(server(0));
    assert.deepEqual([server(0).state, server(0).view], ['OFFLINE', undefined]);
  });
});

describe('members that are unreachable for a while', () => {
  test('a simulated primary that resumes after a long pause reports its old view for 3 s, acknowledges no write, and then goes to ERROR', () => {
    const { model, server, servers, reconcile } = aGroup();
    model.pause(server(0));
    assert.equal(server(0).isResponsive, false);
    reconcile(10_000);
    model.resume(server(0));
    assert.deepEqual(states(servers), ['ONLINE PRIMARY', 'ONLINE PRIMARY', 'ONLINE SECONDARY']);
    assert.equal(server(0).believesWritable, true);
    assert.deepEqual(seenBy(model, server(0)), ['ONLINE', 'ONLINE', 'ONLINE']);
    assert.equal(model.write(server(0), GROUP), false);
    assert.equal(model.write(server(1), GROUP), true);
    reconcile(2_999);
    assert.equal(server(0).state, 'ONLINE');
    reconcile(1);
    assert.equal(server(0).state, 'ERROR');
    assert.deepEqual(model.violations, []);
  });

  test('a simulated member that is paused and resumes before the group expels it gets the transactions that it missed', () => {
    const { model, server, servers, reconcile } = aGroup();
    model.pause(server(2));
    model.write(server(0), GROUP);
    reconcile(model.times.unreachable);
    assert.deepEqual(seenBy(model, server(0)), ['ONLINE', 'ONLINE', 'UNREACHABLE']);
    model.resume(server(2));
    reconcile(60_000);
    assert.deepEqual(states(servers), ['ONLINE PRIMARY', 'ONLINE SECONDARY', 'ONLINE SECONDARY']);
    assert.deepEqual(seenBy(model, server(0)), ['ONLINE', 'ONLINE', 'ONLINE']);
    assert.deepEqual(server(2).volume.executed, executed(1));
  });

  test("a simulated member that was paused while another member left the group gets the group's new view when it resumes", () => {
    const { model, server, servers, reconcile } = aGroup({ size: 4 });
    model.pause(server(3));
    model.leave(server(2));
    model.resume(server(3));
    reconcile(60_000);
    assert.equal(server(3).view?.id, server(0).view?.id);
    assert.deepEqual(states(servers), ['ONLINE PRIMARY', 'ONLINE SECONDARY', 'OFFLINE', 'ONLINE SECONDARY']);
  });

  test('a simulated group whose members were all paused and resumed keeps its primary and accepts writes', () => {
    const { model, server, servers, reconcile } = aGroup();
    for (const one of servers) model.pause(one);
    reconcile(60_000);
    for (const one of servers) model.resume(one);
    reconcile(60_000);
    assert.deepEqual(states(servers), ['ONLINE PRIMARY', 'ONLINE SECONDARY', 'ONLINE SECONDARY']);
    assert.equal(model.write(server(0), GROUP), true);
  });

  test('a simulated primary that is cut off from the network is replaced, goes to ERROR after the majority timeout, and can rejoin later', () => {
    const { model, server, servers, reconcile, seeds } = aGroup();
    model.cut(server(0));
    reconcile(model.times.expel);
    assert.deepEqual(states(servers), ['ONLINE PRIMARY', 'ONLINE PRIMARY', 'ONLINE SECONDARY']);
    assert.deepEqual(seenBy(model, server(0)), ['ONLINE', 'UNREACHABLE', 'UNREACHABLE']);
    assert.equal(model.write(server(0), GROUP), false);
    assert.deepEqual(model.violations, []);
    reconcile(model.times.unreachableMajority);
    assert.equal(server(0).state, 'ERROR');
    model.join(server(0), seeds);
    assert.match(server(0).trouble, /cannot reach/);
    model.heal(server(0));
    model.join(server(0), seeds);
    reconcile(model.times.recover);
    assert.deepEqual(states([server(0)]), ['ONLINE SECONDARY']);
  });

  test('a simulated member that was cut off and expelled goes to ERROR as soon as its network is back', () => {
    const { model, server, reconcile } = aGroup();
    model.cut(server(2));
    reconcile(model.times.expel);
    model.heal(server(2));
    assert.equal(server(2).state, 'ERROR');
  });

  test('a simulated server that hangs answers no queries, but stays ONLINE in its group', () => {
    const { model, server, reconcile } = aGroup();
    model.hang(server(1));
    reconcile(60_000);
    assert.equal(server(1).isResponsive, false);
    assert.deepEqual(seenBy(model, server(0)), ['ONLINE', 'ONLINE', 'ONLINE']);
    model.hang(server(1), false);
    assert.equal(server(1).isResponsive, true);
  });
});

describe('full outage', () => {
  test('after a simulated full outage, a secondary can have transactions that the primary died before committing', () => {
    const { model, server, servers, reconcile } = aGroup();
    model.write(server(0), GROUP);
    model.lag(server(1));
    model.pause(server(2));
    model.write(server(0), GROUP);
    model.writeUnfinished(server(0), GROUP);
    for (const one of servers) model.kill(one);
    reconcile(model.times.start);
    assert.deepEqual(states(servers), ['OFFLINE', 'OFFLINE', 'OFFLINE']);
    assert.deepEqual(server(0).transactions, executed(1, 2));
    assert.deepEqual(server(1).volume.executed, executed(1));
    assert.deepEqual(server(1).transactions, executed(1, 2, 3));
    assert.deepEqual(server(2).transactions, executed(1));
    model.bootstrap(server(1));
    assert.deepEqual(server(1).volume.executed, executed(1, 2, 3));
    assert.equal(model.lostWrites('shop', 'db'), '');
  });
});
