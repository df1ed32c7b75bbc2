import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, gtids, ownGtids, steps } from '../../../test/support/cluster.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';

/** db-2 has a transaction that the group does not have. */
const strayed = () =>
  aCluster()
    .inView('v', [0, 1], { primary: 0 })
    .offline(2, `${gtids('1-9')},${ownGtids(2, '1')}`);

describe('an errant member', () => {
  test('is named with its transactions and the way to rebuild it, and does not join', () => {
    const { decision } = strayed().decide();
    assert.equal(decision.state, 'Errant');
    assert.ok(decision.message.includes(`db-2 holds ${ownGtids(2, '1')}, `), decision.message);
    assert.match(decision.message, /annotate with mysql.example.com\/rebuild: db-2/);
    assert.deepEqual(steps(decision), []);
    assert.equal(decision.transitional, false);
  });

  test('does not end the wait for another member that restarts', () => {
    assert.equal(strayed().decide().decision.requeue.when, 'never');
    const { decision } = strayed().inView('w', [0], { primary: 0 }).silent(1).decide();
    assert.deepEqual([decision.state, decision.requeue.when], ['Errant', 'always']);
  });

  test('is rebuilt from a secondary, and only when the annotation names it', () => {
    const rebuilding = (name: string) =>
      steps(
        strayed()
          .annotated({ [ANNOTATION.rebuild]: name })
          .decide().decision,
      );
    assert.deepEqual(rebuilding('db-9'), []);
    assert.deepEqual(rebuilding('db-2'), ['rebuild db-2 from db-1']);
  });

  test('is rebuilt from a member that answers, and from the primary only when no other is left', () => {
    const four = aCluster({ size: 4 })
      .inView('v', [0, 1, 3], { primary: 0 })
      .offline(2, ownGtids(2, '1'))
      .annotated({ [ANNOTATION.rebuild]: 'db-2' })
      .silent(1);
    assert.deepEqual(steps(four.decide().decision), ['rebuild db-2 from db-3']);

    const two = aCluster({ size: 2 }).inView('v', [0], { primary: 0 }).offline(1, ownGtids(1, '1'));
    assert.deepEqual(steps(two.annotated({ [ANNOTATION.rebuild]: 'db-1' }).decide().decision), [
      'rebuild db-1 from db-0',
    ]);
  });

  test('is not told to rebuild again while a rebuild runs', () => {
    const cluster = strayed().offline(2, ownGtids(2, '1'), { cloning: true });
    const { decision } = cluster.annotated({ [ANNOTATION.rebuild]: 'db-2' }).decide();
    assert.equal(decision.state, 'Errant');
    assert.deepEqual(steps(decision), []);
    assert.equal(decision.transitional, true);
  });

  test('joins after its rebuild; once it is ONLINE, the annotation is removed', () => {
    const request = { [ANNOTATION.rebuild]: 'db-2' };
    const clean = strayed().offline(2, gtids('1-9')).annotated(request).decide().decision;
    assert.deepEqual(steps(clean), ['join db-2 to db-0, db-1']);
    const back = aCluster().online().annotated(request);
    const reported = (...nodes: string[]) => steps(back.status({ primary: 'db-0', nodes }).decide().decision);
    assert.equal(back.decide().decision.requests?.present[0]?.state, 'Done');
    assert.deepEqual(reported('db-0', 'db-1', 'db-2'), [`remove ${ANNOTATION.rebuild} of db`]);
  });

  test('of a server without clone gets a new volume instead, whatever the annotation says', () => {
    const old = strayed()
      .version(2, '5.7.44')
      .annotated({ [ANNOTATION.rebuild]: 'db-2' })
      .decide().decision;
    assert.deepEqual([old.transitional, steps(old)], [false, []]);
    assert.match(
      old.message,
      /delete the volume claim data-db-2 and the pod db-2: MySQL 5\.7\.44 has no clone\.$/,
    );
  });

  test('of another series than the group gets a new volume too', () => {
    const upgraded = strayed().version(2, '9.7.4');
    const { decision } = upgraded.annotated({ [ANNOTATION.rebuild]: 'db-2' }).decide();
    assert.deepEqual(
      [decision.transitional, steps(decision), decision.rebuildCandidate],
      [false, [], undefined],
    );
    assert.match(
      decision.message,
      /delete the volume claim data-db-2 .*: MySQL 9\.7\.4 cannot clone from 8\.4\./,
    );
  });

  test('does not hold up a scale-down that removes it anyway', () => {
    assert.equal(strayed().spec({ size: 2 }).decide().decision.state, 'ScalingDown');
  });
});
