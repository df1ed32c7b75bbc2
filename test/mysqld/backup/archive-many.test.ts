/** However many clusters there are, one pod of the archive function is enough for them. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { bundle } from '../../../src/tools/build/bundle.ts';
import { ArchiveFunction } from '../support/archive-function.ts';
import { noMysqld, without } from '../support/installation.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const CLUSTERS = 200;
const MIB = 170;

describe('the archive function', { skip: noMysqld || without('clone', '8.0.17') }, () => {
  const dist = mkdtempSync(join(tmpdir(), 'dist-'));
  before(() => bundle(root, dist));
  after(() => rmSync(dist, { recursive: true }));

  test(`brings the logs of ${CLUSTERS} clusters that all call at once, in at most ${MIB} MiB of memory`, async (test) => {
    await using archive = await ArchiveFunction.create(dist, CLUSTERS);
    await archive.write('a little');
    const { mib, seconds } = await archive.archive();
    test.diagnostic(`${seconds} s, ${mib} MiB`);
    assert.ok(mib <= MIB, `${mib} MiB`);
  });
});
