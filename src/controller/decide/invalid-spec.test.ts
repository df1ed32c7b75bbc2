import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, gtids, steps, writes } from '../../../test/support/cluster.ts';
import type { MysqlSpec } from '../../api/mysql.ts';

const faults: readonly (readonly [what: string, spec: Partial<MysqlSpec>, field: string])[] = [
  ['a size that is no whole number', { size: 2.5 }, 'spec.size'],
  ['a size of ten', { size: 10 }, 'spec.size'],
  ['a size below zero', { size: -1 }, 'spec.size'],
  ['an empty image', { image: ' ' }, 'spec.image'],
  ['a storage size that is no quantity', { storage: { size: 'much' } }, 'spec.storage.size'],
  ['no storage at all', { storage: { size: '0' } }, 'spec.storage.size'],
  ['a primary beyond the members', { primary: 3 }, 'spec.primary'],
  ['a primary below zero', { primary: -1 }, 'spec.primary'],
  ['a reserved variable', { config: { 'group-replication-group-name': 'x' } }, 'spec.config.group-rep'],
  ['a line break in a variable', { config: { sql_mode: 'a\nb' } }, 'spec.config.sql_mode'],
];

describe('an invalid Mysql', () => {
  for (const [what, spec, field] of faults) {
    test(`has ${what}`, () => {
      // The message names the field, and no object is touched.
      const cluster = aCluster()
        .replicas(3)
        .online()
        .child('configMap', () => undefined);
      const { decision } = cluster.spec(spec).decide();
      assert.equal(decision.state, 'Invalid');
      assert.ok(decision.message.includes(field), decision.message);
      assert.deepEqual(decision.actions, []);
      assert.equal(decision.transitional, false);
    });
  }

  test('has less memory than a member needs, unless its members live with that already', () => {
    const small = aCluster({ resources: { limits: { memory: '512Mi' } } }).online();
    assert.equal(small.decide().decision.state, 'Healthy');
    const { decision } = small
      .child('statefulSet', () => aCluster().online().observed().children.statefulSet)
      .decide();
    assert.equal(decision.state, 'Invalid');
    assert.match(decision.message, /^spec\.resources\.limits\.memory is 512Mi: a member needs at least 1Gi/);
    assert.deepEqual(decision.actions, []);
  });

  describe('whose new image cannot open the data', () => {
    /** Sets up three members of these versions with the image `mysql:8.0`, and then changes spec.image. */
    const upgrade = (image: string, ...versions: string[]) => {
      const cluster = aCluster({ image: 'mysql:8.0' }).online();
      const live = cluster.observed().children.statefulSet;
      for (const [ordinal, version] of versions.entries()) cluster.version(ordinal, version);
      return cluster
        .spec({ image })
        .child('statefulSet', () => live)
        .decide().decision;
    };

    test('is told the way, and keeps the StatefulSet of the old image', () => {
      const decision = upgrade('mysql:9.1', '8.0.36', '8.0.36', '8.0.36');
      assert.deepEqual([decision.state, decision.actions, decision.transitional], ['Invalid', [], false]);
      assert.equal(
        decision.message,
        'spec.image: mysql:9.1 cannot open the data of MySQL 8.0.36: upgrade to 8.4 first.',
      );
    });

    test('is judged by its oldest member: an upgrade goes on for all, and may be taken back while one is old', () => {
      assert.equal(upgrade('mysql:9.1', '8.0.36', '8.0.36', '8.4.3').state, 'Invalid');
      assert.equal(upgrade('mysql:8.0.37', '8.0.36', '8.0.36', '8.4.3').state, 'RollingOut');
      assert.equal(upgrade('mysql:8.0.37', '8.4.3', '8.4.3', '8.4.3').state, 'Invalid');
    });

    test('is judged after an outage, too: the members come back with the old one', () => {
      const cluster = aCluster({ image: 'mysql:8.4' }).bootstrapped(0, gtids('1-9'));
      const live = cluster.observed().children.statefulSet;
      const members = [0, 1, 2].map((n) => ({ name: `db-${n}`, state: 'ONLINE', version: '8.4.3' }));
      cluster.status({ members }).silent(0).silent(1).silent(2).spec({ image: 'mysql:8.0' });
      cluster.child('statefulSet', () => live);
      const { decision } = cluster.decide();
      assert.equal(decision.state, 'FullOutage');
      assert.match(
        decision.message,
        /db-0.* Besides, spec\.image: mysql:8\.0 cannot open the data of MySQL 8\.4\.3/,
      );
      assert.deepEqual(decision.actions, []);
      for (const ordinal of [0, 1, 2]) cluster.offline(ordinal, gtids('1-9'));
      assert.deepEqual(steps(cluster.decide().decision), [
        'bootstrap db-0 at aaaaaaaa-aaaa-4aaa-8aaa-aaaaaaaaaaaa:1-9',
      ]);
    });

    test('is not judged while it runs, whatever its tag says', () => {
      const cluster = aCluster({ image: 'acme/mysql:5.7' }).online();
      assert.equal(cluster.decide().decision.state, 'Healthy');
    });
  });

  for (const name of ['1db', 'd.b', 'Db', 'db-', 'd'.repeat(41)]) {
    test(`has the name ${name}`, () => {
      assert.equal(aCluster().named(name).decide().decision.state, 'Invalid');
    });
  }

  test('is reported with all of its faults at once', () => {
    const { message } = aCluster({ size: 10, image: '', config: { port: '1' } })
      .replicas(0)
      .decide().decision;
    assert.match(message, /spec\.size.*spec\.image.*spec\.config\.port/);
  });

  test('still has its pods labelled, and its members still join', () => {
    const cluster = aCluster({ config: { port: '1' } })
      .online(0)
      .inView('v', [0, 1], { primary: 1 });
    const { decision } = cluster.offline(2).decide();
    assert.equal(decision.state, 'Invalid');
    assert.deepEqual(writes(decision), ['relabel db-1', 'relabel db-0', 'relabel db-2']);
    assert.deepEqual(steps(decision), ['join db-2 to db-0, db-1']);
  });
});
