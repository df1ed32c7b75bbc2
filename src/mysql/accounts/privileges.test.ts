import assert from 'node:assert/strict';
import { test } from 'node:test';
import { matchesPattern } from './privileges.ts';

test('a pattern of mysql.db matches a database as LIKE does', () => {
  const patterns = [
    'shop_prod',
    'shop\\_prod',
    'shop%',
    '%',
    '%prod',
    's%p%d',
    'shop',
    'shop\\%',
    'shop_prod_',
    'Shop%',
  ];
  const matching = (database: string) => patterns.filter((pattern) => matchesPattern(pattern, database));
  assert.deepEqual(matching('shop_prod'), ['shop_prod', 'shop\\_prod', 'shop%', '%', '%prod', 's%p%d']);
  assert.deepEqual(matching('shopxprod'), ['shop_prod', 'shop%', '%', '%prod', 's%p%d']);
  assert.deepEqual(matching('shop'), ['shop%', '%', 'shop']);
});

test('a pattern with many wildcards is matched without backtracking', () => {
  assert.equal(matchesPattern(`${'%a'.repeat(31)}b`, 'a'.repeat(64)), false);
});
