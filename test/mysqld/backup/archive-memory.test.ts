/** The archive function needs little memory, so that its pod may stay for as long as somebody writes. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { bundle } from '../../../src/tools/build/bundle.ts';
import { azurite, noAzurite } from '../../support/azurite.ts';
import { ArchiveFunction } from '../support/archive-function.ts';
import { noMysqld, without } from '../support/installation.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const CLUSTERS = 10;
const MIB = 170;

describe('the archive function', { skip: noMysqld || without('clone', '8.0.17') }, () => {
  const dist = mkdtempSync(join(tmpdir(), 'dist-'));
  before(() => bundle(root, dist));
  after(() => rmSync(dist, { recursive: true }));

  test(`has at most ${MIB} MiB in memory while it reads ${CLUSTERS} logs with transactions of 100 MB`, async () => {
    await using archive = await ArchiveFunction.create(dist, CLUSTERS);
    await archive.write('one row');
    await archive.write('many rows');
    const { mib } = await archive.archive();
    assert.ok(mib <= MIB, `${mib} MiB`);
  });

  test('stays well below its limit of 256 MiB when the reserved workers are busy, too', async (test) => {
    await using archive = await ArchiveFunction.create(dist, 8, [], (index) => `n${index}`);
    await archive.write('many rows');
    const { mib } = await archive.archive();
    test.diagnostic(`${mib} MiB`);
    assert.ok(mib <= 220, `${mib} MiB`);
  });

  test(`has at most ${MIB} MiB with four of five such logs going to Azure`, {
    skip: noAzurite,
  }, async (t) => {
    await using azure = await azurite();
    await using archive = await ArchiveFunction.create(dist, 5, [azure, azure, azure, azure]);
    await archive.write('one row');
    await archive.write('many rows');
    const { mib } = await archive.archive();
    t.diagnostic(`${mib} MiB`);
    assert.ok(mib <= MIB, `${mib} MiB`);
  });
});
