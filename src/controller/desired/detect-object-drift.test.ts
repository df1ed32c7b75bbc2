import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { digest, isSubsetOf, withDigest } from './detect-object-drift.ts';

describe('the digest', () => {
  test('the digest with which the reconciler detects changes to an object depends neither on the order of keys nor on keys whose value is undefined', () => {
    assert.equal(digest({ a: 1, b: { c: 2, d: 3 } }), digest({ b: { d: 3, c: 2, e: undefined }, a: 1 }));
  });

  test('the digest with which the reconciler detects changes to an object depends on every value, and on the order of a list', () => {
    const all = [{ a: 1 }, { a: '1' }, { a: null }, { a: [1, 2] }, { a: [2, 1] }, { a: { b: 1 } }, {}];
    assert.equal(new Set(all.map(digest)).size, all.length);
  });

  test('the digest of an object follows an edit of that object, although the earlier digest is remembered', () => {
    const object = { list: [{ a: 1 }] };
    const before = digest(object);
    object.list.push({ a: 2 });
    assert.notEqual(digest(object), before);
    assert.equal(digest({ list: [{ a: 1 }] }), before);
  });

  test('the digest of an object with an undefined field is not the remembered one of an object with another field', () => {
    assert.notEqual(digest({ other: 1 }), digest({ unset: undefined }));
  });

  test('the reconciler stores the digest of an object that it applies in an annotation, keeps the other annotations, and leaves that annotation out of the digest', () => {
    const object = { metadata: { name: 'x', annotations: { mine: 'stays' } } };
    const marked = withDigest(object);
    assert.deepEqual(marked.metadata?.annotations, { mine: 'stays', [ANNOTATION.applied]: digest(object) });
  });
});

describe('a live object that matches the desired one', () => {
  const held: Record<string, readonly [wanted: unknown, live: unknown]> = {
    'more fields, as the API server fills in defaults': [{ a: 1 }, { a: 1, b: 2 }],
    'the same quantity in another notation': [
      { cpu: '0.1', memory: '1Gi' },
      { cpu: '100m', memory: '1024Mi' },
    ],
    'a quantity that became a string': [{ cpu: 1 }, { cpu: '1' }],
    'named items in another order, with defaults': [
      [{ name: 'a' }, { name: 'b' }],
      [{ name: 'b', x: 1 }, { name: 'a' }],
    ],
    // Server-side apply would also keep the items of other field managers.
    'additional named list items from another field manager': [
      [{ name: 'mysql', port: 3306 }],
      [
        { name: 'metrics', port: 9104 },
        { name: 'mysql', port: 3306 },
      ],
    ],
    'two items of the same name in another order': [
      [
        { name: 'data', mountPath: '/a' },
        { name: 'data', mountPath: '/b' },
      ],
      [
        { name: 'data', mountPath: '/b' },
        { name: 'data', mountPath: '/a' },
      ],
    ],
    // The API server drops empty values.
    'no field at all, when only empty values are wanted': [
      { emptyDir: {}, tolerations: [], nodeSelector: {}, affinity: { podAffinity: { required: [] } } },
      {},
    ],
    'an item without its empty values': [
      [{ key: 'db', effect: '' }, { name: '' }],
      [{ key: 'db' }, {}],
    ],
  };
  for (const [what, [wanted, live]] of Object.entries(held)) {
    test(`a live object has not drifted from the desired one when it has ${what}`, () =>
      assert.ok(isSubsetOf(wanted, live)));
  }
});

describe('a live object that has drifted', () => {
  const changed: Record<string, readonly [wanted: unknown, live: unknown]> = {
    'another value': [{ a: 'x' }, { a: 'y' }],
    'another quantity': [{ memory: '1Gi' }, { memory: '1G' }],
    'a value of another type that is not a quantity': [{ a: true }, { a: 'true' }],
    'a missing field': [{ a: { b: 1 } }, { a: {} }],
    'been deleted': [{ a: 1 }, undefined],
    'no field where false is desired': [{ a: 0, b: false }, { a: 0 }],
    'a value where an empty one is wanted': [{ effect: '' }, { effect: 'NoSchedule' }],
    'a list without the named item': [[{ name: 'a' }], [{ name: 'b' }]],
    'a named item that was changed': [[{ name: 'a', port: 1 }], [{ name: 'a', port: 2 }]],
    'a plain list with one more value': [['ALL'], ['ALL', 'NET_ADMIN']],
    'a selector with one more key': [
      { selector: { app: 'mysql' } },
      { selector: { app: 'mysql', tier: 'gold' } },
    ],
    'a plain list in another order': [
      ['bash', 'run.sh'],
      ['run.sh', 'bash'],
    ],
  };
  for (const [what, [wanted, live]] of Object.entries(changed)) {
    test(`a live object has drifted from the desired one when it has ${what}`, () =>
      assert.ok(!isSubsetOf(wanted, live)));
  }
});

describe('any object', () => {
  test('drift detection finds no difference between any JSON value and a copy of it', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => assert.ok(isSubsetOf(value, structuredClone(value)))),
    );
  });
});
