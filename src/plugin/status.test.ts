import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aMysql } from '../../test/support/settings.ts';
import type { MysqlStatus } from '../api/mysql.ts';
import { details, overview, summaryOf } from './status.ts';

const members = ['db-0', 'db-1'].map((name) => ({ name, state: 'ONLINE' }));
const shown = (status: MysqlStatus): string =>
  details(
    { ...aMysql(), status: { members, ...status } },
    { events: [], next: '', now: new Date() },
    (_, text) => text,
  );

test('`kubectl mysql status` shows volume usage, the storage warning and the routing mode', () => {
  const text = shown({
    storage: { members: [{ name: 'db-0', usedPercent: 85, binlogPercent: 20 }], warning: 'Nearly full.' },
    routing: { mode: 'Function', message: 'db-1 has no curl.' },
  });
  assert.match(text, /^db-0 .* 85% \(binlogs 20%\)/m);
  assert.match(
    text,
    /^Storage: Nearly full\.\nRouting: Function\. A failover may need the operator\. db-1 has no curl\.$/m,
  );
});

test("`kubectl mysql status` omits storage and routing when the Mysql's status has neither", () => {
  assert.doesNotMatch(shown({}), /VOLUME|Storage|Routing/);
});

test('`kubectl mysql status` shows how often a member has crashed, and the last reason', () => {
  const crashes = [{ name: 'db-0', count: 2, lastTime: '2020-01-01T00:00:00Z', lastReason: 'OOMKilled' }];
  assert.match(shown({ crashes }), /^Crashes of db-0: 2, the last .* ago \(OOMKilled\)\.$/m);
});

test('`kubectl mysql status` shows the time of a restore, and why its objective is not kept', () => {
  const restoreEstimate = { seconds: 9_000, basis: 'Assumed', warning: 'Too long.' } as const;
  assert.match(
    shown({ backup: { restoreEstimate } }),
    /^A restore would take about 2\.5 h, at assumed rates\.\nToo long\.$/m,
  );
});

test('`kubectl mysql status` marks an ONLINE member whose volume hangs', () =>
  assert.match(
    shown({ members: [{ name: 'db-0', state: 'ONLINE', disk: 'Stalled' }] }),
    /^db-0 .* its volume hangs$/m,
  ));

test('`kubectl mysql status` shows why writes were rejected', () => {
  const condition = { type: 'WritesRejected', reason: 'IncompatibleTable', lastTransitionTime: '' };
  assert.match(shown({ conditions: [{ ...condition, status: 'True', message: 'No key.' }] }), /^No key\.$/m);
});

test('`kubectl mysql status` shows an unknown state from a newer release with its message', () => {
  const ready = {
    type: 'Ready',
    status: 'False',
    reason: 'Later',
    message: 'Wait.',
    lastTransitionTime: '',
  } as const;
  assert.match(shown({ conditions: [ready] }), /^db {2}Later\nWait\.$/m);
});

test('`kubectl mysql status` shows "?" instead of zero ONLINE members when availability is unknown', () => {
  const available = { type: 'Available', reason: 'NoPrimary', message: '', lastTransitionTime: '' };
  const status: MysqlStatus = { nodes: [], conditions: [{ ...available, status: 'Unknown' }] };
  const mysql = { ...aMysql(), status };
  assert.match(
    overview([mysql], false, (_, text) => text),
    / \?\/3 +\? /,
  );
  assert.partialDeepStrictEqual(summaryOf(mysql, ''), { available: false, availabilityUnknown: true });
});

test('`kubectl mysql status` qualifies the state Healthy of a Mysql that is not Ready, except in JSON', () => {
  const ready = { type: 'Ready', reason: 'Healthy', message: 'Refused.', lastTransitionTime: '' };
  const status: MysqlStatus = { conditions: [{ ...ready, status: 'False' }] };
  assert.match(shown(status), /^db {2}Healthy, but not Ready$/m);
  assert.equal(summaryOf({ ...aMysql(), status }, '').state, 'Healthy');
});

test('`kubectl mysql status` explains the member state Unanswering', () => {
  assert.match(
    shown({ members: [{ name: 'db-0', state: 'Unanswering' }] }),
    /Unanswering .* its pod runs, but mysqld does not answer the operator$/m,
  );
});
