import assert from 'node:assert/strict';
import { test } from 'node:test';
import { killSession } from './server-sessions.ts';

const NO_SUCH_TABLE = Object.assign(new Error('no such table'), { errno: 1146, sqlState: '42S02' });

/** `isFull` undefined: the server has no table of its error log. */
async function isKilled(commitSeconds: number | undefined, isFull: boolean | undefined): Promise<boolean> {
  const sent: string[] = [];
  await killSession(async (query) => {
    sent.push(query);
    if (!query.includes('error_log')) return commitSeconds === undefined ? [] : [{ seconds: commitSeconds }];
    if (isFull === undefined) throw NO_SUCH_TABLE;
    return [{ is_full: Number(isFull) }];
  }, 7);
  return sent.includes('KILL 7');
}

test('only a commit on a full volume is spared', async () => {
  assert.deepEqual(
    [await isKilled(0, true), await isKilled(9, false), await isKilled(undefined, true)],
    [false, true, true],
  );
});

test('a server that cannot tell of its volume spares a commit that takes long', async () => {
  assert.deepEqual([await isKilled(2, undefined), await isKilled(1, undefined)], [false, true]);
});
