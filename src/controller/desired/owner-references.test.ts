import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aMysql } from '../../../test/support/settings.ts';
import { LABEL } from '../../api/object-names-labels-and-ports.ts';
import { isOurs, ownerReference } from './owner-references.ts';

const mysql = aMysql();
const own = ownerReference(mysql);
const labels = { [LABEL.cluster]: 'db' };

describe('our owner reference', () => {
  test('lets garbage collection find the object, and holds up no deletion', () => {
    assert.deepEqual(own, {
      apiVersion: 'example.com/v1alpha1',
      kind: 'Mysql',
      name: 'db',
      uid: 'mysql-uid',
      controller: true,
      blockOwnerDeletion: false,
    });
  });
});

describe('an object', () => {
  test('is ours when this very Mysql controls it, with or without labels', () => {
    assert.ok(isOurs(mysql, { metadata: { ownerReferences: [own] } }));
  });

  test('is ours when nobody controls it and it has our label, like a Secret that was kept', () => {
    assert.ok(isOurs(mysql, { metadata: { labels } }));
    assert.ok(
      isOurs(mysql, { metadata: { labels, ownerReferences: [{ ...own, uid: 'x', controller: false }] } }),
    );
  });

  test('is not ours when somebody else controls it, even an earlier Mysql of this name', () => {
    assert.ok(!isOurs(mysql, { metadata: { labels, ownerReferences: [{ ...own, uid: 'earlier' }] } }));
  });

  test('is not ours when nobody controls it and it has no label of this cluster', () => {
    assert.ok(!isOurs(mysql, { metadata: {} }));
    assert.ok(!isOurs(mysql, { metadata: { labels: { [LABEL.cluster]: 'other' } } }));
  });
});
