import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../test/support/property.ts';
import { chunkName, newName, startOf } from './backup-object-names.ts';
import { formatManifest, type Manifest, parseManifest } from './manifest.ts';

const MANIFEST: Manifest = {
  format: 1,
  name: '20261217T030000Z-ab12',
  cluster: 'shop/db',
  server: '9.7.4',
  time: '2026-12-17T03:00:41Z',
  started: '2026-12-17T03:00:00Z',
  seconds: 61,
  gtidExecuted: '',
  fixed: { lower_case_table_names: '0' },
  dataBytes: 2_147_483_648,
  bytes: 612_345_678,
  encryption: { key: '0123456789abcdef' },
  objects: [{ key: 'data-00001.tar.zst.enc', bytes: 612_345_678, sha256: '0'.repeat(64) }],
};
const { name } = MANIFEST;

test('a backup manifest survives formatting and parsing', () => {
  assert.deepEqual(parseManifest(name, formatManifest(MANIFEST)), MANIFEST);
});

test('parsing a damaged backup manifest fails with the name of the invalid field', () => {
  for (const [field, value] of [
    ['server', 'new'],
    ['time', 'yesterday'],
    ['bytes', -1],
    ['gtidExecuted', undefined],
    ['fixed', { lower_case_table_names: 0 }],
    ['objects', []],
    ['objects', [{ ...MANIFEST.objects[0], key: '../20261216T030000Z-ab12/data-00001.tar.zst' }]],
    ['objects', [{ ...MANIFEST.objects[0], sha256: '' }]],
    ['encryption', {}],
  ] as const)
    assert.throws(
      () => parseManifest(name, JSON.stringify({ ...MANIFEST, [field]: value })),
      new RegExp(`manifest of backup ${name} is damaged: its field "${field}"`),
    );
  assert.throws(() => parseManifest(name, formatManifest(MANIFEST).slice(0, 100)), /it is not a JSON object/);
  assert.throws(
    () => parseManifest('20261218T030000Z-ab12', formatManifest(MANIFEST)),
    /belongs to another backup/,
  );
});

test('a backup manifest in a newer format is refused with the advice to upgrade the operator', () => {
  assert.throws(() => parseManifest(name, '{"format": 2}'), /has format 2, .*: upgrade the operator/);
});

test('the name of a backup tells when it was started, and names sort by it', async () => {
  const seconds = fc.date({
    min: new Date('2000-01-01'),
    max: new Date('9999-12-31'),
    noInvalidDate: true,
  });
  await fc.assert(
    fc.property(seconds, seconds, (one, other) => {
      const whole = (date: Date) => Math.floor(date.getTime() / 1_000) * 1_000;
      assert.equal(startOf(newName(one))?.getTime(), whole(one));
      if (whole(one) < whole(other)) assert.ok(newName(one) < newName(other));
    }),
  );
  for (const other of ['', 'probe', '20261317T030000Z-ab12', '20261217T030000Z', 'x20261217T030000Z-ab12'])
    assert.equal(startOf(other), undefined, other);
});

test("the names of a backup's chunks sort by their number", () => {
  assert.equal(chunkName(1, false), 'data-00001.tar.zst');
  assert.ok(chunkName(9, true) < chunkName(10, true));
});
