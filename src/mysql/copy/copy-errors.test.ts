import assert from 'node:assert/strict';
import { test } from 'node:test';
import { asCopyFailure, CopyFailed } from './copy-errors.ts';

const failure = (details: object): unknown =>
  asCopyFailure(Object.assign(new Error("Duplicate entry 'secret'"), details), 'copying app.t');

test("the error of a failed migration copy omits MySQL's message, which may quote a row", () => {
  assert.equal(
    `${failure({ side: 'target', errno: 1062, code: 'ER_DUP_ENTRY' })}`,
    'CopyFailed: copying app.t has failed with error 1062 (ER_DUP_ENTRY) of the target',
  );
});

test('a connection that is lost during a migration copy is attributed to the source or the target', () => {
  for (const side of ['source', 'target']) {
    const lost = failure({ side, errno: -104, code: 'ECONNRESET' });
    assert.ok(lost instanceof CopyFailed);
    assert.equal(lost.targetLost, side === 'target');
  }
});

test("a source table that is newer than the copy's snapshot fails the copy with the advice to run no DDL", () => {
  assert.match(`${failure({ side: 'source', errno: 1412 })}`, /run no DDL/);
});
