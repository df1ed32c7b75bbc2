import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accountsOf } from '../../../../test/support/accounts.ts';
import { OFFLINE, PRIMARY, SECONDARY } from '../../../../test/support/agent.ts';
import { FollowerRun } from '../../../../test/support/follower.ts';

function countingChecks(run: FollowerRun): () => number {
  const { status } = run.port.member;
  let checks = 0;
  run.port.member.status = () => {
    checks += 1;
    return status();
  };
  return () => checks;
}

test('a Mysql that was not created as a follower is never checked', async () => {
  const run = new FollowerRun();
  run.config['my.cnf'] = 'loose_group_replication_group_name = 3e11fa47-71ca-51e1-9e33-c80aa9429562';
  const checks = countingChecks(run);
  await run.seconds(10);
  assert.equal(checks(), 0);
});

test('a channel that runs is checked every five seconds, and is no news', async () => {
  const run = await FollowerRun.following();
  const checks = countingChecks(run);
  const { changeCount } = run.publisher;
  for (let second = 0; second < 30; second += 1) {
    run.source.write(`row-${second}`);
    await run.seconds(1);
  }
  assert.deepEqual([checks(), run.publisher.changeCount], [6, changeCount]);
  await run.ticks(1, { ...PRIMARY, connection: 2 });
  assert.equal(
    run.publisher.changeCount,
    changeCount + 1,
    'the operator may have asked between two sessions',
  );
});

test('a member that is no longer the primary drops its channel, and checks no more until it is again', async () => {
  const run = await FollowerRun.following();
  run.model.leave(run.server);
  await run.ticks(6, OFFLINE);
  assert.deepEqual([run.channel, run.line], [undefined, '']);
  const checks = countingChecks(run);
  await run.ticks(10, SECONDARY);
  assert.equal(checks(), 1);
  run.model.bootstrap(run.server);
  await run.seconds(3);
  assert.equal(run.line, 'running 0 - - -');
});

test('the channel goes and comes with the settings', async () => {
  const run = await FollowerRun.following();
  run.config.follow = '';
  await run.seconds(2);
  assert.deepEqual([run.channel, run.line], [undefined, '']);
  run.ask('follow');
  await run.seconds(3);
  assert.equal(run.line, 'running 0 - - -');
});

test('a fence that was lifted is set again at the second check', async () => {
  const run = await FollowerRun.following();
  run.model.fence(run.server, false);
  await run.seconds(5);
  assert.equal(run.server.isReadOnly, false);
  await run.seconds(5);
  assert.equal(run.server.isReadOnly, true);
});

test('a source that is away is reported after the time of a failover, and a new agent reports no less', async () => {
  const run = await FollowerRun.following();
  run.source.set({ isAway: true });
  await run.seconds(20);
  assert.match(run.line, /^running 10 - /);
  await run.seconds(20);
  const { line } = run;
  assert.match(line, /^source:2003: 30 17\d+ /);
  run.restart();
  await run.seconds(2);
  assert.equal(run.line, line);
  run.source.set({ isAway: false });
  await run.seconds(3);
  assert.equal(run.line, 'running 0 - - -');
});

test('a new agent does not say that the channel runs because it ran before', async () => {
  const run = await FollowerRun.following();
  run.source.set({ isAway: true });
  run.restart();
  await run.seconds(2);
  assert.match(run.line, /^starting /);
});

test('the lag is the age of what is not applied, in steps', async () => {
  const run = await FollowerRun.following();
  run.channels.setFaults({ isBlocked: true });
  run.source.write('row');
  await run.seconds(40);
  assert.equal(run.line, 'running 30 - - -');
  run.channels.setFaults({ isBlocked: false });
  await run.seconds(6);
  assert.equal(run.line, 'running 0 - - -');
});

test('accounts that differ are named, also by an agent that starts after the promotion, and a full volume is no obstacle', async () => {
  const run = new FollowerRun();
  const { member } = run.port;
  run.sourceHas({ accounts: accountsOf({ new: {}, same: {}, changed: { isLocked: true } }) });
  run.memberHas({ accounts: accountsOf({ same: {}, changed: {}, gone: {} }) });
  member.saveSourceEvents = () => Promise.reject(new Error('ENOSPC'));
  await run.seconds(3);
  run.ask('force');
  await run.seconds(2);
  run.restart();
  await run.seconds(2);
  assert.deepEqual(run.publisher.published('follow')?.differingAccounts, ['changed@%', 'gone@%', 'new@%']);
});
