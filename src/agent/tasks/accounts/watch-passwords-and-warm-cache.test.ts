import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PRIMARY, SECONDARY, TaskRun } from '../../../../test/support/agent.ts';
import { type UserPasswordsPort, watchingUserPasswords } from './watch-passwords-and-warm-cache.ts';

function aMember(users: Record<string, string>) {
  const member = { users, flushes: 0, queries: 0, logins: [] as string[] };
  const port: UserPasswordsPort = {
    passwords: () => new Map(Object.entries(member.users)),
    async cacheStamp() {
      member.queries += 1;
      return String(member.flushes);
    },
    async logIn(user, password) {
      member.logins.push(`${user}:${password}`);
      if (password === 'wrong') throw new Error('Access denied');
    },
  };
  return Object.assign(member, { run: new TaskRun((context) => watchingUserPasswords(context, port)) });
}

test("when the password of a user in spec.users changes in the mounted Secret, the primary's agent notifies the reconciler once, and a secondary's agent does not", async () => {
  for (const [status, news] of [
    [PRIMARY, 2],
    [SECONDARY, 0],
  ] as const) {
    const member = aMember({});
    for (const users of [{}, { app: 'new' }, { app: 'newer' }]) {
      member.users = users;
      await member.run.ticks(20, status);
    }
    assert.equal(member.run.publisher.changeCount, news);
  }
});

test("the agent warms the caching_sha2_password cache by logging in with each user's previous and current password after a password change, a cache flush or a reconnect", async () => {
  const member = aMember({ old: 'wrong', app: 'one' });
  const logins = async (connection = 1) => {
    await member.run.ticks(20, { ...SECONDARY, connection });
    return member.logins.splice(0);
  };
  assert.deepEqual(await logins(), ['old:wrong', 'app:one']);
  member.users = { app: 'two' };
  assert.deepEqual(await logins(), ['app:one', 'app:two']);
  member.flushes += 1;
  assert.deepEqual(await logins(), ['app:one', 'app:two']);
  assert.deepEqual(await logins(2), ['app:one', 'app:two']);
  member.run.restart();
  assert.deepEqual(await logins(), ['app:two']);
});

test('the agent does not query the authentication cache when no users are declared', async () => {
  const member = aMember({});
  await member.run.ticks(20, PRIMARY);
  assert.equal(member.queries, 0);
});
