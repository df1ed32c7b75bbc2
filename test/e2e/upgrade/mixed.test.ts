/**
 * Checks failover, sleep and standbys in groups that mix old and updated MySQL pods after an operator
 * upgrade. In an old pod, the agent runs in the server's container.
 */
import assert from 'node:assert/strict';
import { agentContainerOf } from '../../../src/api/find-agent-container.ts';
import { STANDBY_USER } from '../../mysqld/support/standby.ts';
import { FIRST_RELEASE_OF } from '../../support/release.ts';
import { sleepersOn, untilState, WRITE } from '../faults/sleepers.ts';
import { type E2eTest, e2eTest } from '../support/e2e.ts';
import { pollCluster } from '../support/kubectl.ts';
import { local, podsOf, primaryOf, signal, switchTo } from '../support/members.ts';
import { suite } from '../support/names.ts';
import { asleep, install } from '../support/operator.ts';
import { realMysql } from '../support/samples.ts';
import { allSettled, installReleased } from './takeover.ts';

const patch = (at: E2eTest, name: string, spec: object) =>
  at.kubectl('patch', 'mysql', name, '--type=merge', '-p', JSON.stringify({ spec }));

const isNew = async (at: E2eTest, pod: string) =>
  agentContainerOf((await at.get('pod', pod))?.spec) !== undefined;

/**
 * Installs the present operator once the earlier one has scaled to zero, as docs/reference/older-builds.md
 * says. A busy reconciler of that build would put its own pod template back for about a minute.
 */
async function upgradeOperator(): Promise<void> {
  await asleep(300);
  await install(suite().overlay);
}

/** Replaces the pod of one secondary that dates from before the operator upgrade, and returns its ordinal. */
async function renewSecondary(at: E2eTest, name: string, size: number, state: string): Promise<number> {
  const primary = await primaryOf(at, name);
  for (const [ordinal, pod] of podsOf(name, size).entries()) {
    if (pod === primary || (await isNew(at, pod))) continue;
    await at.kubectl('delete', 'pod', pod);
    await pollCluster(`${pod} is new`, 60, () => isNew(at, pod));
    await at.kubectl('wait', '--for=condition=Ready', `pod/${pod}`, '--timeout=180s');
    await at.until(name, state, 60);
    return ordinal;
  }
  return assert.fail(`${name} has no released secondary`);
}

e2eTest(
  'after an operator upgrade, a group with both old and updated MySQL pods fails over from either kind to the other, falls asleep and wakes',
  async (at) => {
    await installReleased(FIRST_RELEASE_OF.modes);
    const visit = await sleepersOn(at, { nap: 3 }, { afterIdle: '1h' });
    await upgradeOperator();
    await allSettled(at, ['nap']);
    /**
     * Kills the primary, and returns whether the new primary's pod was created after the operator upgrade.
     */
    const failOver = async () => {
      const primary = await primaryOf(at, 'nap');
      await signal(at, primary, 'KILL');
      const next = await pollCluster('another primary', 60, async () => {
        const now = await primaryOf(at, 'nap');
        return now !== primary && now;
      });
      await at.until('nap', 'Healthy', 180);
      await visit('nap', [{ sql: WRITE }]);
      return isNew(at, next);
    };

    await switchTo(at, 'nap', await renewSecondary(at, 'nap', 3, 'Healthy'));
    await at.until('nap', 'Healthy', 60);
    assert.equal(await failOver(), false);
    await renewSecondary(at, 'nap', 3, 'Healthy');
    assert.equal(await failOver(), true);

    await patch(at, 'nap', { sleep: { afterIdle: '1m' } });
    await at.until('nap', 'Healthy', 60);
    assert.equal(
      (await Promise.all(podsOf('nap', 3).map((pod) => isNew(at, pod)))).filter(Boolean).length,
      2,
    );
    await untilState(at, 'nap', 'Asleep');
    await visit('nap', [{ sql: WRITE }]);
    await at.until('nap', 'Healthy', 180);
    assert.equal(
      (await local(at, await primaryOf(at, 'nap'), 'SELECT COUNT(*) FROM orders.visits')).trim(),
      '3',
    );
  },
  { minutes: 20 },
);

e2eTest(
  'after an operator upgrade, a standby keeps replicating through a switchover from an old MySQL pod to an updated one, and can be promoted',
  async (at) => {
    await installReleased(FIRST_RELEASE_OF.modes);
    await at.apply(realMysql('east', { size: 1, users: [STANDBY_USER] }));
    await at.until('east', 'Healthy', 180);
    await local(at, 'east-0', 'CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY)');
    const follow = { host: 'east', credentialsSecret: 'east-standby', caSecret: 'east-standby' };
    await at.apply(realMysql('west', { size: 2, follow }));
    await at.until('west', 'Following', 300);
    await upgradeOperator();
    await allSettled(at, ['east', 'west'], { west: 'Following' });
    const rowsOn = async (pod: string) => (await local(at, pod, 'SELECT GROUP_CONCAT(id) FROM app.t')).trim();

    const ordinal = await renewSecondary(at, 'west', 2, 'Following');
    await local(at, 'east-0', 'INSERT INTO app.t VALUES (1)');
    await switchTo(at, 'west', ordinal);
    await at.until('west', 'Following', 120);
    await local(at, 'east-0', 'INSERT INTO app.t VALUES (2)');

    await patch(at, 'west', { follow: { promote: true } });
    await patch(at, 'east', { readOnly: true });
    await at.until('west', 'Healthy', 120);
    await local(at, `west-${ordinal}`, 'INSERT INTO app.t VALUES (3)');
    const released = `west-${1 - ordinal}`;
    await pollCluster(
      'the released member has every row',
      60,
      async () => (await rowsOn(released)) === '1,2,3',
    );
    assert.equal(await isNew(at, released), false);
  },
  { minutes: 20 },
);
