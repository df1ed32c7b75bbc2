import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isRoutine } from './observe-reconciler-requests.ts';

const isListed = (source: string, status: number): boolean =>
  !isRoutine({ type: '', subject: '', milliseconds: 1, source, status });

test("the page's feed leaves out the operator's own requests, unless they are malformed", () => {
  for (const source of ['https://127.0.0.1:6443', '/mysql/default/db/db-0', 'mysql-operator/resync'])
    assert.deepEqual([isListed(source, 204), isListed(source, 400)], [false, true], source);
});

test("the page's feed lists an event that was posted by hand", () => {
  assert.ok(isListed('me', 204));
});
