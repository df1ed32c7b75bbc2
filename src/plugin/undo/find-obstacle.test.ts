import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aMysql } from '../../../test/support/settings.ts';
import type { Mysql } from '../../api/mysql.ts';
import { obstacleToRestore, obstacleToUndo } from './find-obstacle.ts';

const backup = { store: { bucket: 'backups' } };
const window = { firstRecoverabilityPoint: '2026-12-01T00:00:00Z' };
const mysqlOf = (spec: object, status: object = {}) =>
  ({ ...aMysql({ backup, ...spec }), status: { backup: window, ...status } }) as Mysql;
const obstacle = (spec: object, status: object = {}) => obstacleToUndo(mysqlOf(spec, status));

test('`kubectl mysql undo` refuses a Mysql that takes no writes or is too old, and says why', () => {
  for (const [found, why] of [
    [obstacle({ follow: { host: 'old' } }), /follows another server/],
    [obstacle({ readOnly: true }), /spec.readOnly/],
    [obstacle({ size: 0 }), /hibernated/],
    [obstacle({ paused: true }, { sleep: { phase: 'Asleep' } }), /cannot wake/],
    [obstacle({ backup: undefined }, { members: [{}, { version: '5.7.44' }] }), /8.0.23 or later.*5.7.44/],
    [obstacle({}, { backup: { ...window, lastSuccessfulBackup: { version: '8.0.22' } } }), /runs 8.0.22/],
  ] as const)
    assert.match(found ?? '', why);
});

test('a Mysql without a backup or an archive allows an undo, but not one that needs a restore', () => {
  for (const [mysql, why] of [
    [mysqlOf({ backup: undefined }), /no spec.backup/],
    [mysqlOf({ backup: { ...backup, continuous: false } }), /continuous: false/],
    [mysqlOf({}, { backup: {} }), /no backup yet/],
  ] as const) {
    assert.equal(obstacleToUndo(mysql), undefined);
    assert.match(obstacleToRestore(mysql) ?? '', why);
  }
  assert.equal(obstacleToRestore(mysqlOf({})), undefined);
});

test('`kubectl mysql undo` accepts a sleeping Mysql and a promoted follower', () => {
  assert.equal(obstacle({}, { sleep: { phase: 'Asleep' } }), undefined);
  assert.equal(obstacle({ follow: { host: 'old' } }, { follow: { promotedAt: 'then' } }), undefined);
});
