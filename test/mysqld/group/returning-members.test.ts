/**
 * Runs whole reconciles on real servers to test what happens to rows when members are lost and come back. The
 * simulation treats two transactions with the same GTID as equal, but on real servers they may differ.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { ANNOTATION } from '../../../src/api/object-names-labels-and-ports.ts';
import type { Config } from '../../../src/mysql/config/validate-and-render-options.ts';
import { eventually } from '../../support/eventually.ts';
import { writable } from '../support/defaults.ts';
import { ACCESS, answers, killWhileJoining, Machine, membersOf, stateOf } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import { type Operator, operatorOf } from '../support/operator.ts';
import type { Pod } from '../support/pod.ts';

describe('a member that was given up and comes back', { skip: noMysqld }, () => {
  test('a member that was declared lost and returns with different rows is kept out of the group until it is rebuilt', async () => {
    await using machine = await Machine.create();
    const pods = [await machine.started(0), await machine.started(1)] as const;
    const operator = operatorOf(pods);
    operator.apply();
    await operator.until('Healthy');
    const [first, second] = operator.primary() === 'db-0' ? pods : ([pods[1], pods[0]] as const);
    await first.sql('CREATE DATABASE app', 'CREATE TABLE app.t (v VARCHAR(9) PRIMARY KEY)');
    await operator.until('Healthy');

    await second.stop();
    await first.sql("INSERT INTO app.t VALUES ('alone')");
    await first.kill();
    second.start();
    await answers(second);
    operator.apply({ [ANNOTATION.acceptDataLoss]: first.member.name });
    await operator.until('Joining');
    await writable(second);
    for (const value of ['new-1', 'new-2', 'new-3'])
      await second.sql(`INSERT INTO app.t VALUES ('${value}')`);

    first.start();
    await answers(first);
    const { message } = await operator.until('Errant');
    assert.match(message, new RegExp(`${first.member.name} was declared lost`));
    assert.equal(await rowsOf(first), 'alone');
    operator.apply({ [ANNOTATION.rebuild]: first.member.name });
    await operator.until('Healthy');
    assert.equal(await rowsOf(first), 'new-1 new-2 new-3');
    assert.equal(await rowsOf(second), 'new-1 new-2 new-3');
  });
});

describe('members in ERROR', { skip: noMysqld }, () => {
  test('members in ERROR rejoin automatically after two of three were frozen and the third left the group', async () => {
    await using machine = await Machine.create();
    const pods = [await machine.started(0), await machine.started(1), await machine.started(2)] as const;
    const operator = operatorOf(pods);
    operator.apply();
    await operator.until('Healthy');
    const alone = operator.labelled() ?? assert.fail('no primary');
    const paused = pods.filter((pod) => pod !== alone);
    for (const pod of paused) await pod.signal('SIGSTOP');
    await eventually('the third gives up', 90, async () => (await stateOf(alone)) === 'ERROR');
    // The frozen members resume with the old group view. Each may expel the other, which then is in ERROR
    // too.
    for (const pod of paused) await pod.signal('SIGCONT');
    await operator.until('Healthy');
    for (const pod of pods) assert.equal(await stateOf(pod), 'ONLINE');
  });
});

// Each of these tests leaves the shared group Healthy. A single member would run without Group Replication.
describe('a group of two in which a join or a bootstrap fails', { skip: noMysqld }, () => {
  let machine: Machine;
  let pods: readonly [Pod, Pod];
  let operator: Operator;
  before(async () => {
    machine = await Machine.create();
    pods = [await machine.started(0), await machine.started(1)];
    operator = operatorOf(pods);
    operator.apply();
    await operator.until('Healthy');
  });
  after(() => machine?.[Symbol.asyncDispose]());

  /** Reconciles until the Mysql is in this state and asks for no further reconcile. */
  const asleep = (state: string) =>
    eventually(
      'nothing is left to do',
      120,
      async () => {
        const result = await operator.until(state);
        return !result.again && result;
      },
      { pauseMs: () => 1_000 },
    );

  test('when a joining member dies and leaves a one-member group without a majority, the operator makes the primary writable again with every acknowledged write', {
    skip: without('sign of a halted group', '8.1.0'),
  }, async () => {
    const [alone, joiner] = operator.primary() === 'db-0' ? pods : ([pods[1], pods[0]] as const);
    await alone.sql('CREATE DATABASE app', 'CREATE TABLE app.t (v VARCHAR(9) PRIMARY KEY)');
    await joiner.replace();
    await answers(joiner);
    await alone.sql("INSERT INTO app.t VALUES ('before')");

    const { signal } = new AbortController();
    const members = membersOf(...pods);
    await killWhileJoining(joiner, alone, () => members.join(joiner.member, ACCESS, [alone.member], signal));
    await assert.rejects(alone.sql("INSERT INTO app.t VALUES ('halted')"));
    await operator.until('Healthy');
    await alone.sql("INSERT INTO app.t VALUES ('since')");
    assert.equal(await rowsOf(alone), 'before since');
  });

  test('the operator backs off from a join that the group keeps refusing, reports why, and joins the member once the cause is gone', async () => {
    const other = operator.primary() === 'db-0' ? pods[1] : pods[0];
    await other.configure({ default_table_encryption: 'ON' });
    await other.replace();
    await answers(other);

    const { message } = await asleep('Joining');
    assert.match(message, /default_table_encryption option value '1' different from the group '0'/);
    assert.equal((await asleep('Joining')).message, message);

    await other.configure({});
    await other.replace();
    await operator.until('Healthy');
  });

  test('the operator backs off from a bootstrap that keeps failing, and the status gives the reason', async () => {
    const restartWith = async (config: Config) => {
      for (const pod of pods) {
        await pod.configure(config);
        await pod.replace();
        await answers(pod);
      }
    };
    await (operator.labelled() ?? assert.fail('no primary')).sql('CREATE DATABASE written');
    await restartWith({ replica_preserve_commit_order: 'OFF' });
    const { message } = await asleep('FullOutage');
    assert.match(
      message,
      /^The group cannot be bootstrapped: .* requires replica-preserve-commit-order to be set to ON/,
    );
    await restartWith({});
    await operator.until('Healthy');
  });
});

const rowsOf = async (pod: Pod): Promise<string> =>
  (await pod.sql('SELECT v FROM app.t ORDER BY v')).map(({ v }) => v).join(' ');
