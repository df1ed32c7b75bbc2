import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import type { OwnerReference } from 'kubernetes-types/meta/v1.d.ts';
import { aMysql } from '../../../test/support/settings.ts';
import type { Live } from '../../api/kubernetes-object.ts';
import { selectorLabels } from '../../api/object-names-labels-and-ports.ts';
import { ownerReference } from './owner-references.ts';
import { updatedClaim } from './update-volume-claims.ts';

const claim = (storage: string): Live<PersistentVolumeClaim> => ({
  metadata: {
    namespace: 'shop',
    name: 'data-db-0',
    uid: 'claim-uid',
    resourceVersion: '1',
    labels: selectorLabels('db'),
  },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } },
  status: { phase: 'Bound' },
});
const grown = (has: string, wanted?: string | number) =>
  updatedClaim(aMysql(wanted === undefined ? {} : { storage: { size: wanted } }), claim(has));

describe('a volume claim', () => {
  test('grows when it is smaller than asked for, and nothing else of it is touched', () => {
    assert.deepEqual(grown('10Gi', '20Gi'), {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { namespace: 'shop', name: 'data-db-0' },
      spec: { resources: { requests: { storage: '20Gi' } } },
    });
  });

  test('stays as it is when it is large enough, in whatever notation', () => {
    assert.equal(grown('10Gi', '10240Mi'), undefined);
    assert.equal(grown('10Gi', 10 * 2 ** 30), undefined);
    assert.equal(grown('10Gi'), undefined);
  });

  test('is left as it is while it waits for its volume', () => {
    const status = { phase: 'Pending' };
    assert.equal(
      updatedClaim(aMysql({ storage: { size: '20Gi' } }), { ...claim('10Gi'), status }),
      undefined,
    );
  });

  test('is never asked to shrink', () => {
    assert.equal(grown('20Gi', '10Gi'), undefined);
  });
});

describe('the owner of a volume claim', () => {
  const mended = (whenDeleted: 'Retain' | 'Delete', owner?: OwnerReference) => {
    const live = claim('20Gi');
    const metadata = { ...live.metadata, ...(owner ? { ownerReferences: [owner] } : {}) };
    return updatedClaim(aMysql({ storage: { whenDeleted } }), { ...live, metadata });
  };
  const ours = ownerReference(aMysql());

  test('is the Mysql when the volume shall be deleted with it', () => {
    const wanted = mended('Delete');
    assert.deepEqual(wanted?.metadata?.ownerReferences, [ours]);
    assert.deepEqual(wanted?.spec, { resources: { requests: { storage: '20Gi' } } });
    assert.equal(mended('Delete', ours), undefined);
  });

  test('is removed when the volume shall be retained', () => {
    assert.equal(mended('Retain', ours)?.metadata?.ownerReferences, undefined);
    assert.equal(mended('Retain'), undefined);
  });

  test('is left as it is when it is an earlier Mysql of the same name', () => {
    assert.equal(mended('Delete', { ...ours, uid: 'earlier' }), undefined);
  });
});
