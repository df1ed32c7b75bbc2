import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { UndoPlan } from '../../api/undo.ts';
import { assertConsented, assertNothingNew, NewConflicts } from './check-consent.ts';

const NONE = { skipsConflicts: false, splitsTransactions: false, setsAside: false };
const plain: UndoPlan = { tables: [], objects: [], statements: [], notes: [], committed: '', hasWork: true };
const kept = { kind: 'table', database: 'shop', name: 't', keptAs: 'u' } as const;

test('the Job skips conflicts, splits its rows and moves a live table only with the consent for each', () => {
  const tables = [
    { database: 'shop', table: 't', putBack: 0, remove: 0, change: 0, conflicts: { changed: 1 } },
  ];
  assertConsented(plain, NONE);
  for (const [plan, consent, error] of [
    [{ ...plain, tables }, 'skipsConflicts', NewConflicts],
    [{ ...plain, split: { bytes: 2, limit: 1 } }, 'splitsTransactions', /--split-transactions/],
    [{ ...plain, keptAside: [kept] }, 'setsAside', /--set-aside/],
  ] as const) {
    assert.throws(() => assertConsented(plan, NONE), error);
    assertConsented(plan, { ...NONE, [consent]: true });
  }
});

test('a consent does not cover a table that was created after the plan', () => {
  assertNothingNew([{ ...kept, lastWrite: 'later' }], [kept]);
  assert.throws(
    () => assertNothingNew([kept, { ...kept, name: 'late' }], [kept]),
    /shop.late has been created again/,
  );
});
