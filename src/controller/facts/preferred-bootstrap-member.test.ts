import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aCluster, type ClusterBuilder, gtids, secondsAgo } from '../../../test/support/cluster.ts';

const bootstrap = { member: 'db-0', executed: gtids('1-10'), at: secondsAgo(600), done: true };
const stopped = () => aCluster({ size: 2, primary: 1 }).offline(0).offline(1).status({ bootstrap });
const starter = (cluster: ClusterBuilder) => cluster.decide().facts.bootstrapPlan?.bootstrapMember?.name;

test('the wanted primary bootstraps once the last bootstrap is over', () => {
  assert.equal(starter(stopped()), 'db-1');
  assert.equal(starter(stopped().status({ bootstrap: { ...bootstrap, done: false } })), 'db-0');
});

test('not when it is newer than another member, which could not join it', () => {
  assert.equal(starter(stopped().version(0, '8.0.40').version(1, '8.4.3')), 'db-0');
});

test('not when it has failed to start', () => {
  const refused = { times: 1, secondsAgo: 1 };
  assert.equal(starter(stopped().offline(1, gtids('1-10'), { refused })), 'db-0');
});

test('not when it may have skipped writes', () => {
  const settings = { unsafe: [{ member: 'db-1', name: 'replica_skip_errors', value: 'ALL' }] };
  assert.equal(starter(stopped().status({ bootstrap, settings })), 'db-0');
});

test('not while tables differ', () => {
  const differingTables = [{ name: 'db-1', digest: 'a', tables: '1 in app', uuid: 'b' }];
  assert.equal(starter(stopped().status({ bootstrap, differingTables })), 'db-0');
});
