/**
 * Tests a follower whose members join while its channel has several applier workers, and whose members crash,
 * switch over and restart. Each test continues from the previous one.
 */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, describe, test } from 'node:test';
import { AGENT_CONTAINER } from '../../../src/api/object-names-labels-and-ports.ts';
import { showsJoinDeadlock } from '../../../src/mysql/dialect-for-version.ts';
import { promotionGtidUuid } from '../../../src/mysql/group/follower-group-uuids.ts';
import { CHANNEL_LOCK, FOR_CHANNEL } from '../../../src/mysql/group/pause-follower-channel.ts';
import { readSwitchoverBlockers } from '../../../src/mysql/sessions/switchover-blockers.ts';
import { eventually, eventuallyPasses } from '../../support/eventually.ts';
import { notApplicable } from '../../support/requires.ts';
import { aFollower, type Follower, noFollower } from '../support/follower.ts';
import { INSTALLED } from '../support/installation.ts';
import type { Site } from '../support/site.ts';

const noWorkers =
  !showsJoinDeadlock(INSTALLED?.version ?? '') && notApplicable('its number of workers is fixed');

/**
 * Keeps the primary's pod from exiting, so that a test can read its log, by suspending the script that
 * supervises mysqld. Deleting the pod still triggers a switchover. Disposing of the result resumes the
 * script.
 */
async function keepPrimaryPodAlive(site: Site): Promise<Disposable> {
  const [port = assert.fail()] = await site.members('db');
  const status = await readFile(`/proc/${await site.pidAt('db', port)}/status`, 'utf8');
  const supervisor = Number(/^PPid:\s+(\d+)/m.exec(status)?.[1]);
  assert.match(await readFile(`/proc/${supervisor}/cmdline`, 'utf8'), /run\.sh/);
  process.kill(supervisor, 'SIGSTOP');
  return { [Symbol.dispose]: () => void process.kill(supervisor, 'SIGCONT') };
}

describe('a follower of three members', { skip: noFollower }, () => {
  let follower: Follower;
  const follows = async () => {
    await follower.site.until('db', 'Following');
    await follower.replicates();
    await assert.rejects(follower.sql('INSERT INTO app.t VALUES ()'), { errno: 1290 });
  };
  before(async () => {
    follower = await aFollower(3, ['CREATE TABLE app.slow LIKE app.t'], {
      // A long grace period keeps the agent from ending the sessions with which the tests lock tables.
      replication: { applierGracePeriodSeconds: 3_600 },
    });
  });
  after(() => follower?.[Symbol.asyncDispose]());

  describe('with several workers', { skip: noWorkers }, () => {
    const shows = (rows: string) =>
      eventually(
        rows,
        60,
        async () => (await follower.sql(`SELECT 1 FROM performance_schema.${rows}`)).length > 0,
      );
    const waitsFor = (what: string) => shows(`threads WHERE PROCESSLIST_STATE = 'Waiting for ${what}'`);

    /**
     * Starts or stops Group Replication on a member. The primary's view tells whether that has worked,
     * because a member outside the group closes its sessions.
     */
    const change = (verb: 'START' | 'STOP', port: number) =>
      eventually(verb, 60, async () => {
        await follower.site.sql('db', [`${verb} GROUP_REPLICATION`], port).catch(() => undefined);
        return (await follower.site.members('db')).includes(port) === (verb === 'START');
      });

    /** Restarts the channel with several workers, as an earlier agent may have left it. */
    async function startSeveral(): Promise<void> {
      await eventually('it has several', 60, async () => {
        await follower.sql(
          `DO GET_LOCK(${CHANNEL_LOCK}, 5)`,
          `STOP REPLICA SQL_THREAD ${FOR_CHANNEL}`,
          `START REPLICA SQL_THREAD ${FOR_CHANNEL}`,
        );
        await follower.replicates();
        return (await follower.workers()) > 1;
      });
      await shows(
        "user_variables_by_thread WHERE VARIABLE_NAME = 'agent_holds_joins' AND VARIABLE_VALUE = 'yes'",
      );
    }

    /**
     * Runs `work` in a state in which a member's join is certain to deadlock with the follower's parallel
     * applier: the group has certified the second of two replicated transactions but not the first, and a
     * secondary has left the group.
     */
    async function whileOutOfOrder(work: (secondary: number) => Promise<unknown>): Promise<void> {
      const { site, source } = follower;
      const [, secondary = assert.fail()] = await site.members('db');
      await startSeveral();
      await follower.whileLocked(['app.slow'], async () => {
        await source.sql(
          // Make 8.0 mark independent transactions for parallel replication. From 8.4 on, MySQL always does
          // so and lacks this variable.
          ...(source.version.startsWith('8.0')
            ? ['SET GLOBAL binlog_transaction_dependency_tracking = WRITESET']
            : []),
          'INSERT INTO app.t VALUES ()',
          'INSERT INTO app.slow VALUES ()',
          'INSERT INTO app.t VALUES ()',
        );
        await waitsFor('preceding transaction to commit');
        await change('STOP', secondary);
        await work(secondary);
      });
    }

    async function assertFollows(): Promise<void> {
      const { site, source } = follower;
      await site.until('db', 'Following', /./, 180);
      await follower.replicates();
      const checksums = 'CHECKSUM TABLE app.t, app.slow';
      for (const port of await site.members('db'))
        await eventuallyPasses('equal rows', 30, async () =>
          assert.deepEqual(await site.sql('db', [checksums], port), await source.sql(checksums)),
        );
    }

    test("a follower's channel gets several applier workers when it lags", async () => {
      const delay = (seconds: number) =>
        follower.sql(
          `DO GET_LOCK(${CHANNEL_LOCK}, 5)`,
          `STOP REPLICA SQL_THREAD ${FOR_CHANNEL}`,
          `CHANGE REPLICATION SOURCE TO SOURCE_DELAY = ${seconds} ${FOR_CHANNEL}`,
          'SET @workers = @@replica_parallel_workers, GLOBAL replica_parallel_workers = 1',
          `START REPLICA SQL_THREAD ${FOR_CHANNEL}`,
          'SET GLOBAL replica_parallel_workers = @workers',
        );
      await delay(600);
      assert.equal(await follower.workers(), 1);
      await follower.source.sql('INSERT INTO app.t VALUES ()');
      await eventually('it has several', 60, async () => (await follower.workers()) > 1);
      await delay(0);
      await assertFollows();
    });

    test("the query for sessions that block a switchover uses no index on the applier workers' table, because that index can crash mysqld", async () => {
      const keys: unknown[] = [];
      await readSwitchoverBlockers(async (query) => {
        const plan = await follower.sql(`EXPLAIN FORMAT=TRADITIONAL ${query}`);
        keys.push(...plan.filter(({ table }) => table === 'w').map(({ key }) => key));
        return [];
      });
      assert.deepEqual(keys, [null]);
    });

    test("a follower's channel goes back to one applier worker before a member joins", async () => {
      const { site } = follower;
      const primary = async () => site.pidAt('db', await site.port('db'));
      const before = await primary();
      await whileOutOfOrder(() => site.until('db', 'Joining', /applies in parallel/));
      await assertFollows();
      assert.deepEqual([await follower.workers(), await primary()], [1, before]);
    });

    test("when a manual START GROUP_REPLICATION deadlocks with a follower's parallel applier, the agent kills the primary's mysqld and the follower loses no transaction", async () => {
      const { site } = follower;
      const primary = String((await site.mysql('db')).status?.primary);
      await whileOutOfOrder((secondary) => change('START', secondary));
      await waitsFor('Binlog Group Commit ticket');
      await eventually('the primary is killed', 90, async () =>
        /deadlocked with a join/.test(await site.kubectl(['logs', primary, '-c', AGENT_CONTAINER])),
      );
      await follower.replicates();
      await assertFollows();
    });

    test("a follower's channel goes back to one applier worker when the source creates a full-text index", async () => {
      await startSeveral();
      await follower.source.sql('CREATE TABLE app.words (id INT PRIMARY KEY, words TEXT, FULLTEXT (words))');
      await eventually('it has one', 30, async () => (await follower.workers()) === 1);
      await follower.replicates();
      // Drop the table, because later tests crash the members, and a full-text index would be reported then.
      await follower.source.sql('DROP TABLE app.words');
      await follower.replicates();
    });
  });

  test('a follower resumes replication after all its members were killed', async () => {
    const { site } = follower;
    await site.kill('db', await site.members('db'));
    await follows();
  });

  test('a follower keeps replicating through switchovers for spec.primary, a deleted pod and a rolling update', async () => {
    const { site } = follower;
    const next = (await site.mysql('db')).status?.primary === 'db-1' ? 2 : 1;
    await site.patch('db', { primary: next });
    await site.until('db', 'Following', new RegExp(`^db-${next} `));
    await follows();
    await site.patch('db', { primary: null });
    await site.until('db', 'Following');
    {
      using _ = await keepPrimaryPodAlive(site);
      await site.kubectl(['delete', 'pod', `db-${next}`, '--wait=false']);
      await eventually('it hands over', 30, async () =>
        /handing over to \S+ Primary server switched/.test(
          await site.kubectl(['logs', `db-${next}`, '-c', AGENT_CONTAINER]),
        ),
      );
    }
    await site.until('db', 'Following', new RegExp(`^db-[^${next}] `));
    await site.patch('db', { podTemplate: { labels: { turn: '2' } } });
    await site.until('db', 'Following', /./, 240);
    await follows();
    assert.equal(
      (await site.kubectl(['get', 'pods', '-l', 'turn=2', '-o', 'name'])).match(/db-/g)?.length,
      3,
    );
    assert.doesNotMatch(site.output, /(replica|slave) channel/i);
  });

  test("a follower refuses root's writes after a password change, and restores super_read_only when it is turned off by hand", async () => {
    const { site } = follower;
    await site.kubectl([
      'patch',
      'secret',
      'db-credentials',
      '-p',
      '{"stringData":{"root-password":"another"}}',
    ]);
    const primary = String((await site.mysql('db')).status?.primary);
    await eventually('the accounts are set', 30, async () =>
      /accounts set again/.test(await site.kubectl(['logs', primary, '-c', AGENT_CONTAINER])),
    );
    await assert.rejects(follower.sql('INSERT INTO app.t VALUES ()'), { errno: 1290 });
    await follower.sql('SET GLOBAL read_only = OFF');
    await eventually(
      'it is fenced',
      30,
      async () => (await follower.sql('SELECT @@super_read_only AS fenced'))[0]?.fenced === 1,
    );
  });

  test('a follower resumes replication if its primary dies before committing the transaction that records the promotion', async () => {
    await follower.sql(
      // Hold the channel lock, or the agent may start the channel between these statements.
      `DO GET_LOCK(${CHANNEL_LOCK}, 60)`,
      "STOP REPLICA FOR CHANNEL 'follow'",
      "RESET REPLICA ALL FOR CHANNEL 'follow'",
      'SET GLOBAL super_read_only = OFF',
    );
    await follower.site.killPrimary('db');
    await follows();
  });

  test('a follower becomes writable and never replicates again if its primary dies right after the transaction that records the promotion', async () => {
    const { site, source } = follower;
    const marker = `${promotionGtidUuid(String((await site.mysql('db')).status?.groupName))}:1`;
    // Pause the Mysql, so that the reconciler does not act during the crash.
    await site.patch('db', { paused: true });
    await site.until('db', 'Paused');
    await follower.sql('SET GLOBAL super_read_only = OFF', `SET gtid_next = '${marker}'`, 'BEGIN', 'COMMIT');
    await site.killPrimary('db');
    await site.patch('db', { paused: false });
    await site.until('db', 'Healthy');
    await follower.sql('INSERT INTO app.t VALUES (1000)');
    await source.sql('INSERT INTO app.t VALUES (2000)');
    await site.killPrimary('db');
    await site.until('db', 'Healthy');
    await follower.sql('INSERT INTO app.t VALUES (1001)');
    assert.deepEqual((await follower.ids()).slice(-2), [1000, 1001]);
    for (const port of await site.members('db'))
      assert.deepEqual(await site.sql('db', ['SHOW REPLICA STATUS'], port), []);
  });
});
