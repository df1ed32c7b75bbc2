import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aCluster, gtids, MARKER, secondsAgo, steps } from '../../../test/support/cluster.ts';
import type { BootstrapRecord } from '../../api/mysql.ts';
import type { SuccessfulReport } from '../../mysql/members-interface.ts';

const executed = `${MARKER},${gtids('1-10')}`;
const growth = (seconds: number) => ({ generation: 1, at: secondsAgo(seconds), failures: 0 });
const trouble = 'Unable to bind.';

const decisionOn = (record: Partial<BootstrapRecord>, report: Partial<SuccessfulReport>) =>
  aCluster({ size: 3 })
    .replicas(1)
    .offline(0, executed, { executed, trouble, ...report })
    .status({ bootstrap: { member: 'db-0', executed, at: secondsAgo(600), ...record } })
    .decide().decision;

test('the log of an earlier attempt does not end this one', () => {
  const decision = decisionOn({ growth: growth(1) }, { refused: { times: 1, secondsAgo: 1 } });
  assert.equal(decision.bootstrap, undefined);
  assert.match(steps(decision).join(), /^bootstrap db-0/);
});

test('the log of many earlier attempts does not delay this one', () => {
  const decision = decisionOn({ growth: growth(1) }, { refused: { times: 9, secondsAgo: 5 } });
  assert.match(steps(decision).join(), /^bootstrap db-0/);
  assert.ok(decision.transitional);
});

test('a start that hangs is given up with what it has logged, and is not repeated at once', () => {
  const { bootstrap } = decisionOn({ growth: growth(31) }, { refused: { times: 1, secondsAgo: 30 } });
  assert.equal(bootstrap?.standalone, true);
  assert.deepEqual(
    [bootstrap.growth?.message, bootstrap.growth?.retryAt],
    ['Unable to bind', secondsAgo(-300)],
  );
});

test('refusals of the group do not delay the standalone start, and its own do', () => {
  const after = (failed: 'group' | 'standalone') =>
    decisionOn({ standalone: true }, { refused: { times: 9, secondsAgo: 1, failed } });
  assert.match(steps(after('group')).join(), /^bootstrap db-0/);
  assert.deepEqual(steps(after('standalone')), []);
  assert.match(after('standalone').message, /^The standalone server cannot start: db-0 Unable to bind\./);
});

test('the first failure of a bootstrap is told while it is tried again', () => {
  const { message } = decisionOn({}, { refused: { times: 1, secondsAgo: 1, failed: 'group' } });
  assert.equal(message, 'db-0 bootstraps the group. The last attempt failed: db-0 Unable to bind.');
});

test('a member with writes in its relay log does not go back, as only a group applies them', () => {
  const refused = { times: 1, secondsAgo: 1, failed: 'group' } as const;
  assert.equal(decisionOn({ growth: growth(1) }, { refused }).bootstrap?.standalone, true);
  assert.equal(decisionOn({ growth: growth(1) }, { refused, received: gtids('1-11') }).bootstrap, undefined);
});
