import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aMysql } from '../../../test/support/settings.ts';
import type { Mysql } from '../../api/mysql.ts';
import { obstacleToUndo } from './find-obstacle.ts';

const backup = { store: { bucket: 'backups' } };
const window = { firstRecoverabilityPoint: '2026-12-01T00:00:00Z' };
const obstacle = (spec: object, status: object = {}) =>
  obstacleToUndo({ ...aMysql({ backup, ...spec }), status: { backup: window, ...status } } as Mysql);

test('`kubectl mysql undo` refuses a Mysql that takes no writes, is too old or cannot be restored, and says why', () => {
  for (const [found, why] of [
    [obstacle({ follow: { host: 'old' } }), /follows another server/],
    [obstacle({ readOnly: true }), /spec.readOnly/],
    [obstacle({ size: 0 }), /hibernated/],
    [obstacle({ paused: true }, { sleep: { phase: 'Asleep' } }), /cannot wake/],
    [obstacle({ backup: undefined }, { members: [{}, { version: '5.7.44' }] }), /8.0.23 or later.*5.7.44/],
    [obstacle({}, { backup: { ...window, lastSuccessfulBackup: { version: '8.0.22' } } }), /runs 8.0.22/],
    [obstacle({ backup: undefined }), /no spec.backup/],
    [obstacle({ backup: { ...backup, continuous: false } }), /continuous: false/],
    [obstacle({}, { backup: {} }), /no backup yet/],
  ] as const)
    assert.match(found ?? '', why);
});

test('`kubectl mysql undo` accepts a sleeping Mysql and a promoted follower', () => {
  assert.equal(obstacle({}, { sleep: { phase: 'Asleep' } }), undefined);
  assert.equal(obstacle({ follow: { host: 'old' } }, { follow: { promotedAt: 'then' } }), undefined);
});
