import assert from 'node:assert/strict';
import { test } from 'node:test';
import { v84 } from '../dialects/v84.ts';
import { setFence } from '../group/fence.ts';
import { JOIN_OR_LEAVE, START, STOP } from '../group/start-stop.ts';
import { mustFinish } from './abandon.ts';

test('changes of a role or a setting, and long work, go on when nobody waits', () => {
  for (const statements of [
    START,
    STOP,
    v84.setPrimary?.("'uuid'") ?? '',
    `DO ${setFence(true)}`,
    "CLONE INSTANCE FROM 'u'@'h':1 IDENTIFIED BY 'p'",
    "STOP REPLICA SQL_THREAD FOR CHANNEL 'follow'",
    'SET lock_wait_timeout = 1; set global super_read_only = ON',
    'SET lock_wait_timeout = 1, GLOBAL super_read_only = ON',
    'DROP DATABASE IF EXISTS `shop`',
    'COMMIT',
  ])
    assert.ok(mustFinish(statements), statements);
});

test('reads and locks are killed, whatever they quote', () => {
  for (const statements of [
    JOIN_OR_LEAVE,
    v84.clone ?? '',
    'SHOW GLOBAL STATUS',
    'SELECT 1, @@global.read_only',
    "SELECT '; CLONE ' FROM `; COMMIT `",
    'START TRANSACTION; LOCK TABLES t READ',
  ])
    assert.ok(!mustFinish(statements), statements);
});
