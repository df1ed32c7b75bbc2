import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sizeStatus } from './database-size-status.ts';

const users = ['app'];

test('the size has two digits, and does not follow small changes around a step', () => {
  let size: string | undefined;
  const shown = [0, 1.9, 2.1, 1.9, 124, 126, 124, 140, 1_500, 1_450, 250_000, 0].map((mib) => {
    ({ size } = sizeStatus({ users, bytes: mib * 2 ** 20 }, size));
    return size;
  });
  assert.equal(shown.join(' '), '0Mi 2Mi 2Mi 2Mi 120Mi 120Mi 120Mi 140Mi 1.5Gi 1.5Gi 240Gi 0Mi');
});

test('it stays while the Mysql sleeps, and goes with the last login', () => {
  assert.deepEqual(sizeStatus({ users }, '2Mi'), { size: '2Mi' });
  assert.deepEqual(sizeStatus({ users: [] }, '2Mi'), {});
});
