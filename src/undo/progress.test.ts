import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aSession, assertSql, ORDERS, ORDERS_USER, USERS, UUID } from '../../test/support/undo-tables.ts';
import { EMPTY, parseGtidSet } from '../mysql/gtid.ts';
import { OwnGtids } from './base/own-gtids.ts';
import { NeedsRestore } from './base/session.ts';
import { assertSameOwners } from './find-targets.ts';
import { sizeOfChange } from './merge/change-size.ts';
import { dueParts, matchDivision } from './progress.ts';

const anUndo = (division = '') =>
  Object.assign(new OwnGtids({ gtids: `${UUID}:5`, excluded: [] }), { division });
const divisions = ['new', 'old'].map((digest) => async () => ({ count: 5, digest }));
const afterTwoParts = (division: string) => parseGtidSet(`${anUndo(division).gtid('parts', 1)}-2`);

test('the GTIDs of an undo are those that earlier releases have given it', () => {
  const own = anUndo('9,9');
  assert.deepEqual(
    [own.gtid('whole', 1), own.gtid('parts', 2), own.gtid('definitions', 3)],
    [
      '756e646f-15ae-549d-8621-d0a55238b437:1',
      '756e646f-a14b-5416-8ceb-f14838402526:2',
      '756e646f-0159-5432-8980-045ece38b437:3',
    ],
  );
});

test('an undo goes on after the parts that an earlier run has committed, in the division of that run', async () => {
  for (const [executed, division, first] of [
    [EMPTY, 'new', 1],
    [afterTwoParts('new'), 'new', 3],
    [afterTwoParts('old'), 'old', 3],
  ] as const) {
    const own = anUndo();
    const progress = await matchDivision(divisions, { own, executed, isFromLog: false });
    assert.deepEqual([own.division, dueParts(progress)], [division, { first, last: 5 }]);
  }
  assert.deepEqual(
    [dueParts({ stage: 'finished' }), dueParts({ stage: 'parts', count: 2, committed: 2 })],
    [undefined, undefined],
  );
});

test('an undo commits no part if it is unknown which rows the committed ones had', async () => {
  const context = { own: anUndo(), executed: afterTwoParts('unknown') };
  await assert.rejects(matchDivision(divisions, { ...context, isFromLog: true }), NeedsRestore);
  await assert.rejects(
    matchDivision(divisions, { ...context, isFromLog: false }),
    /unknown which rows.*run its command again/,
  );
});

test("the size of a change includes the write set of its table's unique and foreign keys", () => {
  assertSql(
    sizeOfChange({ tables: [USERS, ORDERS], foreignKeys: [ORDERS_USER, ORDERS_USER] }),
    "changes.bytes + IF(changes.kind = 'change', 2, 1) * CASE changes.tbl WHEN 0 THEN 6 WHEN 1 THEN 34 END",
  );
});

test('dropped data come back only into a database of the same tenant', async () => {
  const { db } = aSession(() => [['team-b']]);
  await assertSameOwners(db, { owners: new Map([['shop', 'team-b']]) });
  for (const owner of ['team-a', ''])
    await assert.rejects(assertSameOwners(db, { owners: new Map([['shop', owner]]) }), /same tenant/);
});
