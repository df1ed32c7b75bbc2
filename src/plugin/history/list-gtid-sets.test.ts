import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HistoryEntry } from '../../api/history.ts';
import { listGtidSets } from './list-gtid-sets.ts';

const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
const entry = (number: number, session: number, more: Partial<HistoryEntry> = {}): HistoryEntry => ({
  ...{ gtid: `${UUID}:${number}`, time: 'noon', bytes: 1, session, changes: [{ kind: 'insert' }] },
  ...more,
});
const listed = (transactions: HistoryEntry[], isTruncated = false) =>
  listGtidSets({ transactions, covered: [], gaps: [], isTruncated }).join('\n');

test('`kubectl mysql history` prints the GTID set of its list, and that of each session which has run DDL', () => {
  const dump = [entry(8, 2), entry(6, 2), entry(5, 2, { changes: [{ kind: 'ddl', verb: 'DROP TABLE' }] })];
  assert.equal(
    listed([entry(9, 1), entry(7, 1), ...dump, entry(4, 2, { isAmbiguous: true })]),
    `
The GTID set of 5 listed transactions:
  ${UUID}:5-9
The GTID set of 3 listed transactions of session 2, which ran DDL:
  ${UUID}:5-6:8
A pooler or a restart can give other clients the same session, so check its transactions first.`,
  );
});

test('`kubectl mysql history` warns that the GTID set of a list that stops at its limit may lack the start of the mistake', () => {
  assert.match(listed([entry(2, 1), entry(1, 1)], true), /may have begun before the oldest/);
  assert.equal(listed([entry(1, 1)]), '');
});
