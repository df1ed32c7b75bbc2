import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aCluster } from '../../../../test/support/cluster.ts';
import { writeValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { ForeignKeys } from '../../../mysql/agent-protocol/foreign-keys-codec.ts';
import { factsOf } from '../../facts/facts.ts';
import { foreignKeyWarnings } from './decide-warnings.ts';
import { foreignKeysOf } from './facts.ts';

const INNODB: ForeignKeys = { native: true, children: [] };
const SQL: ForeignKeys = { native: false, children: ['app.c'] };

/** Returns the facts of a group whose agents publish these values, in the members' order. */
function publishing(...values: ForeignKeys[]) {
  const facts = factsOf(aCluster().online().observed());
  const online = facts.online.map((view, at) => ({
    ...view,
    report: view.report && {
      ...view.report,
      agent: { foreign_keys: writeValue('foreign_keys', values[at]) },
    },
  }));
  return { ...facts, online };
}

test('a warning says if the members differ in their foreign keys, and ignores members whose agent reports nothing', () => {
  assert.deepEqual(foreignKeyWarnings(publishing(INNODB, INNODB)), []);
  assert.deepEqual(foreignKeysOf(publishing(INNODB, SQL)), { handledBy: 'Mixed', childTables: ['app.c'] });
  assert.match(foreignKeyWarnings(publishing(INNODB, SQL)).join(), /members differ.*"ON" in spec\.config/);
});

test('the status keeps the kind of foreign keys while no member reports it', () => {
  const foreignKeys = { handledBy: 'SQL', childTables: ['app.c'] };
  assert.deepEqual(
    foreignKeysOf(
      factsOf(aCluster({ size: 1 }).stopped().version(0, '9.7.4').status({ foreignKeys }).observed()),
    ),
    foreignKeys,
  );
});
