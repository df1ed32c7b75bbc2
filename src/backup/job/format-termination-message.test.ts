import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { parseTerminationMessage } from '../status/termination-message.ts';
import { StoreError } from '../store/store.ts';
import { failureOf, formatTerminationMessage } from './format-termination-message.ts';

test("a Job's failure has the reason StoreRefused only when the store refused, not when it was unavailable", () => {
  const reasonOf = (error: unknown) => failureOf(error, 'BackupFailed').failed.reason;
  assert.equal(reasonOf(new StoreError('refused', 'no')), 'StoreRefused');
  assert.equal(reasonOf(new StoreError('unavailable', 'later')), 'BackupFailed');
  assert.equal(reasonOf(new Error('no space left')), 'BackupFailed');
  assert.equal(failureOf('a word', 'BackupFailed').failed.message, 'a word');
});

test("a Job's outcome is truncated to fit into the 4,096 bytes of a termination message", async () => {
  const words = fc.string({ unit: 'binary', maxLength: 10_000, size: 'max' });
  await fc.assert(
    fc.property(words, (message) => {
      const text = formatTerminationMessage(failureOf(message, 'RestoreFailed'));
      assert.ok(Buffer.byteLength(text) <= 4_096);
      const outcome = parseTerminationMessage(text);
      assert.ok(outcome && 'failed' in outcome);
      assert.ok(outcome.failed.message === message || outcome.failed.message.endsWith('…'));
    }),
  );
});
