/** Tests a group in which two members get no packets from each other, under clients that write. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { conditionOf } from '../../../src/api/mysql.ts';
import { DNS_CACHE_MS } from '../../../src/controller/features/links/facts.ts';
import { eventually } from '../../support/eventually.ts';
import { noMysqld, without } from '../support/installation.ts';
import type { Pod } from '../support/pod.ts';
import { cutLink, markPackets, noPrivateNetwork } from '../support/private-network.ts';
import { WrittenGroup } from '../support/written-group.ts';

describe('a group whose links can be cut', {
  skip: noMysqld || without('the MYSQL communication stack', '8.0.27') || noPrivateNetwork,
}, () => {
  const cleanup = new AsyncDisposableStack();
  let group: WrittenGroup;
  /** Resolves once the pods are old enough for the operator to believe their agents' probes. */
  let podsAreInDns: Promise<void>;

  before(async () => {
    group = await WrittenGroup.start(cleanup, { spec: { primary: 0 }, clients: 4, prepare: markPackets });
    podsAreInDns = pause(DNS_CACHE_MS, undefined, { ref: false });
  });
  after(() => cleanup.disposeAsync());

  const showsCut = (text: RegExp, seconds?: number) =>
    group.reconcileUntil(
      'the status names the members',
      ({ state, message }) => {
        assert.equal(state, 'NetworkDegraded');
        assert.match(message, text);
      },
      seconds,
    );
  const leave = (pod: Pod) => pod.sql('STOP GROUP_REPLICATION');
  const findsCut = (pod: Pod) =>
    eventually('the agent has found the cut link', 60, async () => {
      const found = await pod.sql(
        "SELECT 1 FROM performance_schema.user_variables_by_thread WHERE VARIABLE_NAME = 'agent_cut_off_from' AND VARIABLE_VALUE <> ''",
      );
      return found.length > 0;
    });
  const groupSize = async () =>
    (await group.primary.sql('SELECT 1 FROM performance_schema.replication_group_members')).length;

  test('when the secondaries cannot reach each other, writes go on, and the status names them', async () => {
    {
      using _ = cutLink(group.pods[1], group.pods[2]);
      await showsCut(/^db-1 and db-2 cannot reach each other/);
      await group.writesGoOn();
    }
    await group.operator.until('Healthy');
    await group.assertNoRowIsLost();
  });

  test('the status says when writes have only one copy', async () => {
    const singleCopy = () => conditionOf(group.operator.status(), 'SingleCopy')?.message;
    for (const pod of group.pods.slice(1)) await pod.stop();
    await group.reconcileUntil('the condition appears', () =>
      assert.match(singleCopy() ?? '', /only one copy, on db-0/),
    );
    await group.writesGoOn();
    for (const pod of group.pods.slice(1)) pod.start();
    await group.operator.until('Healthy');
    assert.equal(singleCopy(), undefined);
    await group.assertNoRowIsLost();
  });

  // MySQL expels either end of this link or both, and its auto-rejoin may bring them back.
  test("when the primary's link to a secondary is cut, writes go on, and the status names the two", async () => {
    await podsAreInDns;
    {
      using _ = cutLink(group.pods[0], group.pods[1]);
      await group.reconcileUntil('a member is expelled', ({ state }) => {
        assert.equal(state, 'Joining');
        assert.ok(group.operator.status()?.members?.some(({ role }) => role === undefined));
      });
      // An expelled member may take a minute to stop, and 90 s more for a join that fails.
      await showsCut(/^db-0 and db-1 cannot reach each other/, 240);
      await group.writesGoOn();
    }
    await group.operator.until('Healthy');
    await group.assertNoRowIsLost();
  });

  test('a member outside the group stays out until its link to the primary works', async () => {
    await podsAreInDns;
    await leave(group.pods[1]);
    {
      using _ = cutLink(group.pods[0], group.pods[1]);
      await findsCut(group.pods[1]);
      await showsCut(/^db-0 and db-1 cannot reach each other.* the group goes on without db-1\.$/);
      await group.writesGoOn();
      assert.equal(await groupSize(), 2);
    }
    await group.operator.until('Healthy');
    await group.assertNoRowIsLost();
  });

  test('of two members outside the group that cannot reach each other, only one joins', async () => {
    await podsAreInDns;
    // The agents are away meanwhile, so that both remember the whole group, as when two members expel each
    // other.
    const secondaries = group.pods.slice(1);
    for (const pod of secondaries) await pod.stopAgent();
    for (const pod of secondaries) await leave(pod);
    {
      using _ = cutLink(group.pods[1], group.pods[2]);
      for (const pod of secondaries) pod.startAgent();
      for (const pod of secondaries) await findsCut(pod);
      await showsCut(/^db-1 and db-2 cannot reach each other.* the group goes on without db-[12]\.$/);
      await group.writesGoOn();
      assert.equal(await groupSize(), 2);
    }
    await group.operator.until('Healthy');
    await group.assertNoRowIsLost();
  });

  test('the status names a cut link across which a member tries to join by itself', async () => {
    await leave(group.pods[2]);
    {
      using _ = cutLink(group.pods[1], group.pods[2]);
      // MySQL usually admits the member, and may later expel either end. The join can also time out.
      await group.pods[2].sql('START GROUP_REPLICATION').catch(({ code }) => {
        assert.match(code, /^ER_GROUP_REPLICATION_/);
      });
      await showsCut(/^db-1 and db-2 cannot reach each other/, 240);
      await group.writesGoOn();
    }
    await group.operator.until('Healthy');
    await group.assertNoRowIsLost();
  });
});
