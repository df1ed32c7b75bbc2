/**
 * Tests the repairs that the standing comparison leaves to the user, by following the status on a real group.
 * Each test continues from the previous one.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { ANNOTATION } from '../../../src/api/object-names-labels-and-ports.ts';
import { readValue } from '../../../src/mysql/agent-protocol/agent-published-values.ts';
import { eventually, eventuallyPasses } from '../../support/eventually.ts';
import { Machine } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import type { Operator } from '../support/operator.ts';
import type { Pod } from '../support/pod.ts';
import { answerOf, quickGroup } from '../support/tables.ts';

describe('a group whose members come to differ', { skip: noMysqld || without('clones', '8.0.22') }, () => {
  let machine: Machine;
  let operator: Operator;
  let first: Pod;
  let second: Pod;
  before(async () => {
    machine = await Machine.create();
    [operator, first = assert.fail(), second = assert.fail()] = await quickGroup(machine, 2, 0.2, {
      REPEAT: '1',
    });
    await first.sql(
      'CREATE TABLE shop.visits (id INT PRIMARY KEY, seen TIMESTAMP, day DATE AS (DATE(seen)) STORED)',
    );
  });
  after(() => machine?.[Symbol.asyncDispose]());

  const findingsOf = async (pod: Pod) =>
    readValue((await answerOf(pod)).agent, 'row_comparison')?.secondaries[0];
  const days = () =>
    Promise.all(
      [first, second].map(async (pod) => (await pod.sql('SELECT DAY(day) AS day FROM shop.visits'))[0]?.day),
    );
  const says = (state: string, message: RegExp) =>
    eventuallyPasses(`${state} ${message}`, 120, async () =>
      assert.match((await operator.until(state)).message, message),
    );

  test('the status says up to when the members are equal, and an idle group is not read again', async () => {
    const writtenAt = Date.now();
    await eventually(
      'all tables are equal',
      90,
      async () => ((await findingsOf(first))?.equalUntil ?? 0) > 0,
    );
    await eventually(
      'the status says so',
      90,
      async () => (await operator.until('Healthy')) && operator.status()?.rowComparison?.equalUntil,
    );
    assert.ok(Date.parse(operator.status()?.rowComparison?.equalUntil ?? '') > writtenAt - 60_000);
    const logins = async () =>
      (
        await second.sql(
          "SELECT TOTAL_CONNECTIONS AS n FROM performance_schema.users WHERE USER = 'mysql_operator'",
        )
      )[0]?.n;
    // Three rounds could start within each of these pauses.
    await eventually('the logins stop', 90, async () => {
      const earlier = await logins();
      await sleep(6_000);
      return (await logins()) === earlier;
    });
  });

  test('after a failover, the former primary keeps the row that clients saw', async () => {
    // The secondary computes the stored column in another time zone than this session's.
    await first.sql(
      "SET time_zone = '+09:00'",
      'BEGIN',
      "INSERT INTO shop.orders (note) VALUES ('first')",
      "INSERT INTO shop.visits (id, seen) VALUES (1, '2026-01-02 01:00:00')",
      'COMMIT',
    );
    await eventually('the agent finds it', 120, async () => (await findingsOf(first))?.count === 1);
    const [{ uuid } = assert.fail()] = await second.sql('SELECT @@server_uuid AS uuid');
    await first.sql(`SELECT group_replication_set_as_primary('${uuid}')`);
    operator.apply({}, { primary: 1 });
    await says(
      'TablesDiffer',
      /db-0 differs from db-1 in shop\.visits \(column day\).*not rebuilt automatically.*spec\.primary to 0/,
    );
    assert.deepEqual(await days(), [2, 1]);
  });

  test('accepting the table ends the hold, and withdrawing that brings the difference back without a rebuild', async () => {
    operator.apply({}, { primary: 1, rowComparison: { acceptedTables: ['shop.visits'] } });
    await says('Healthy', /db-1 accepts writes/);
    operator.apply({}, { primary: 1 });
    await says('TablesDiffer', /db-0 differs from db-1.*not rebuilt automatically/);
    assert.deepEqual(await days(), [2, 1]);
  });

  test('following the advice makes the former primary the primary again, and gives its row to the other member', async () => {
    const accepted = { [ANNOTATION.acceptUnloggedWrites]: 'true' };
    operator.apply(accepted, { primary: 0 });
    await says(
      'TablesDiffer',
      /^The members' rows differ: db-1 differs from db-0 in shop\.visits \(column day\)\. .*rebuild: db-1/,
    );
    operator.apply({ ...accepted, [ANNOTATION.rebuild]: 'db-1' }, { primary: 0 });
    await says('Healthy', /db-0 accepts writes/);
    assert.deepEqual(await days(), [2, 2]);
  });
});
