import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restoreStopMessage } from './explain-stopped-replay.ts';

const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
const messageFor = (code: string, skipped: string, lackedRoom = false) =>
  restoreStopMessage(
    {
      gtid: `${UUID}:9`,
      what: 'it stops',
      reached: [],
      cause: `Error_code: ${code}; handler error`,
      lackedRoom,
    },
    skipped,
  );

test('a stopped restore offers allowMissingRows only for a missing row after a transaction was left out', () => {
  assert.match(messageFor('MY-001032', `${UUID}:4`), /allowMissingRows/);
  assert.doesNotMatch(messageFor('MY-001062', `${UUID}:4`), /allowMissingRows/);
  assert.doesNotMatch(messageFor('MY-001032', ''), /allowMissingRows/);
});

test('a stopped restore asks for a larger volume if the rewritten transaction did not fit', () => {
  assert.match(messageFor('MY-001032', '', true), /larger spec\.storage\.size/);
  assert.doesNotMatch(messageFor('MY-001032', ''), /storage\.size/);
});
