import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, type ClusterBuilder, settings, steps } from '../../../test/support/cluster.ts';
import { ANNOTATION } from '../../api/names.ts';
import { digest } from '../desired/digest.ts';
import { factsOf } from '../facts/facts.ts';
import { decide } from './decide.ts';

const config = { max_connections: 500 };
const NEW = digest(config);
const OFFERED = { [ANNOTATION.configOffered]: NEW };
const APPLIED = { ...OFFERED, [ANNOTATION.config]: NEW };
const REFUSED = `${NEW} refused unknown variable x`;
const single = () => aCluster({ size: 1, config }).online();

/** The pods were started without a spec.config. */
function pass(cluster: ClusterBuilder, said?: string, annotations = {}, image = 'mysql:8.4') {
  const observed = cluster.observed();
  const pods = observed.pods.map((pod) => ({
    ...pod,
    metadata: { ...pod.metadata, annotations },
    spec: { containers: [{ name: 'mysqld', image }] },
  }));
  const reports = observed.reports.map((report) => ({ ...report, agent: said ? { config: said } : {} }));
  const verdict = decide(factsOf({ ...observed, pods, reports }), settings);
  const noted = verdict.actions.flatMap((action) => (action.do === 'annotate' ? [action.annotations] : []));
  return { ...verdict, noted, told: [verdict.state, ...steps(verdict)].join(', ') };
}

describe('a changed spec.config', () => {
  test('is offered to a member, awaited, and noted once', () => {
    assert.deepEqual(pass(single(), 'none applied').noted, [OFFERED]);
    assert.equal(pass(single(), 'none applied', OFFERED).told, 'RollingOut');
    assert.deepEqual(pass(single(), `${NEW} applied`, OFFERED).noted, [APPLIED]);
    assert.deepEqual(pass(single(), `${NEW} applied`, APPLIED).actions, []);
  });

  test('replaces a pod that asks for it, or whose agent cannot apply it', () => {
    assert.equal(pass(single(), `${NEW} restart for back_log`, OFFERED).told, 'RollingOut, delete Pod/db-0');
    assert.equal(pass(single()).told, 'RollingOut, delete Pod/db-0');
  });

  test('replaces no pod because its agent is not heard for a moment', () => {
    assert.equal(pass(single(), undefined, OFFERED).told, 'RollingOut');
    assert.equal(pass(single(), undefined, APPLIED).told, 'Healthy');
  });

  test('replaces a pod that cannot run', () => {
    const broken = single().pod(0, { waiting: 'CrashLoopBackOff' });
    assert.equal(pass(broken, undefined, OFFERED).told, 'RollingOut, delete Pod/db-0');
  });

  test('that is refused is named, and no pod is started with it', () => {
    assert.match(pass(single(), REFUSED, OFFERED).message, /refuses spec.config: unknown variable x/);
    assert.equal(pass(single().pod(0, { outdated: true }), REFUSED, OFFERED).told, 'Invalid');
    assert.equal(pass(single().spec({ size: 3 }), REFUSED, OFFERED).state, 'Invalid');
  });

  test('is not refused by a server that is to be upgraded', () => {
    const { told } = pass(single().pod(0, { outdated: true }), REFUSED, OFFERED, 'mysql:8.0');
    assert.equal(told, 'RollingOut, delete Pod/db-0');
    assert.equal(pass(single(), REFUSED, OFFERED, 'mirror/mysql:8.4').told, 'Invalid');
  });
});

test('entries that do not take effect as written are named beside Healthy', () => {
  const applied = JSON.stringify({ spec: { config: { ...config, 'local-infile': null } } });
  const cluster = single().annotated({ 'kubectl.kubernetes.io/last-applied-configuration': applied });
  const { state, message } = pass(cluster, `${NEW} applied x adjusted to 1`, APPLIED);
  assert.equal(state, 'Healthy');
  assert.match(message, /local-infile has no value.*x adjusted to 1/);
});
