import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALL_ACCOUNTS } from '../../mysql/activity/describe-lock-holders.ts';
import { userLocksOf } from './locks-blocking-user-changes.ts';
import type { MemberView } from './member-view.ts';

const DATABASES = [
  { name: 'shop', absent: false },
  { name: 'old', absent: true },
];

/**
 * Decides whether changes to users and databases are due or must wait for metadata locks. The primary
 * postponed its changes to the `postponed` databases `seconds` ago.
 */
function judge(
  postponed: string[],
  {
    onPrimary = [] as string[],
    onSecondary = [] as string[],
    seconds = 60,
    digest = 'set',
    age = 10,
    wanted = {},
  },
) {
  const users = {
    digest: 'set',
    drops: { 'spec.databases[gone]': 'uid 1' },
    postponed: { fields: postponed.map((name) => `spec.databases[${name}]`), at: 0 },
  };
  const members = [onPrimary, onSecondary].map((locked, ordinal) => {
    const lastingLocks = locked.map((database) => ({
      database,
      seconds: age,
      holder: { session: 7, user: 'app' },
    }));
    return { name: `db-${ordinal}`, report: { users, lastingLocks } } as unknown as MemberView;
  });
  return userLocksOf(
    { databases: DATABASES, users: [], digest, ...wanted },
    members[0],
    members,
    new Date(seconds * 1_000),
  );
}

test('metadata locks are ignored while no change to users or databases is pending', () => {
  const { isDue, isPostponed, waits } = judge([], { onPrimary: ['shop', ALL_ACCOUNTS] });
  assert.deepEqual([isDue, isPostponed, waits], [false, false, {}]);
});

test('a change to spec.databases waits while a session on any member holds a metadata lock on that database, but a DROP DATABASE waits only for locks on the primary', () => {
  const { isDue, waits } = judge(['shop'], { onSecondary: ['shop'] });
  assert.equal(isDue, false);
  assert.match(waits['spec.databases[shop]'] ?? '', /session 7 of app on db-1.*KILL 7/);
  assert.equal(judge(['old'], { onSecondary: ['old'] }).isDue, true);
  assert.equal(judge(['old'], { onPrimary: ['old'] }).isDue, false);
});

test('a change to spec.databases that was postponed for a metadata lock is retried after ten seconds, and no sooner, when no member shows the lock any more', () => {
  assert.deepEqual(
    [9, 10].map((seconds) => judge(['shop'], { seconds }).isDue),
    [false, true],
  );
});

test('an edit of spec.users or spec.databases is applied while a session holds a metadata lock on one database, but not while one blocks all account changes', () => {
  assert.partialDeepStrictEqual(judge(['shop'], { digest: 'new', onPrimary: ['shop'] }), {
    isDue: true,
    locked: ['shop'],
  });
  assert.equal(judge([], { digest: 'new', onPrimary: [ALL_ACCOUNTS] }).isDue, false);
});

test('a short transaction delays an ALTER DATABASE without being named in the status, and does not delay a DROP DATABASE', () => {
  const { isDue, waits } = judge(['shop'], { onSecondary: ['shop'], age: 0 });
  assert.deepEqual([isDue, waits], [false, {}]);
  assert.equal(judge(['old'], { onPrimary: ['old'], age: 0 }).isDue, true);
});

test('while a lock blocks all changes, the status names the drop or the postponed entry that waits, or else the lists that the spec has', () => {
  const named = (postponed: string[], digest: string, wanted = {}) =>
    Object.keys(judge(postponed, { digest, wanted, onSecondary: [ALL_ACCOUNTS] }).waits);
  const users = [{ name: 'app' }];
  const drops = { 'spec.databases[gone]': 'uid 1', 'spec.databases[old]': 'uid 2' };
  assert.deepEqual(named([], 'new', { users, drops }), ['spec.databases[old]']);
  assert.deepEqual(named(['shop'], 'set', { users }), ['spec.databases[shop]']);
  assert.deepEqual(named([], 'new'), ['spec.databases']);
  assert.deepEqual(named([], 'new', { users, databases: [] }), ['spec.users']);
  assert.deepEqual(named([], 'new', { users }), ['spec.databases or spec.users']);
});
