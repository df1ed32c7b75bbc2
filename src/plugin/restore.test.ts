import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  inFuture,
  noBackups,
  noSuchTransaction,
  tooEarly,
} from '../backup/restore/recovery-target-errors.ts';
import { whyRestoreIsStuck } from './restore.ts';

const BACKUP = { name: 'first', time: '2026-12-01T03:00:00Z' };

/** Returns the plugin's verdict on a restore whose Job waits for its next attempt after this error. */
function verdictAfter({ message }: Error): string | undefined {
  const ready = { type: 'Ready', status: 'False', reason: 'Restoring', lastTransitionTime: '' } as const;
  const text = `Copying the data from the backup has not succeeded yet: ${message}`;
  return whyRestoreIsStuck({ conditions: [{ ...ready, message: text }] });
}

test('kubectl mysql restore stops waiting after the first attempt that cannot reach the recovery target', () => {
  const mistyped = noSuchTransaction('3e11fa47-71ca-11e1-9e33-c80aa9429562:23', BACKUP, { have: new Map() });
  for (const error of [
    tooEarly({ until: 0 }, 'backups', BACKUP, BACKUP),
    inFuture(2e15, new Date(0)),
    mistyped,
  ])
    assert.equal(verdictAfter(error), error.message);
});

test('the error for a target before the only backup gives its time once', () => {
  const { message } = tooEarly({ until: 0 }, 'backups', BACKUP, BACKUP);
  assert.match(message, /^the only backup in backups is of 2026-12-01T03:00:00Z, so none is as old as /);
});

test('kubectl mysql restore goes on waiting after an error that a retry may not repeat', () => {
  assert.equal(verdictAfter(new Error('the store does not answer')), undefined);
  const settings = { place: 'backups', storeField: 'spec.restore.store', verify: false };
  assert.equal(verdictAfter(noBackups(settings, [])), undefined);
});
