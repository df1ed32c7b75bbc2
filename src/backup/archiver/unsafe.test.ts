/**
 * Tests how the archiver records and reports a transaction that is unsafe to replay. The reconciler's
 * reaction is tested in src/controller/reconcile.unsafe.test.ts.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ArchiveBench } from '../../../test/support/archive-bench.ts';
import { editObject } from '../../../test/support/hands.ts';
import { REF } from '../../../test/support/stage.ts';
import { ANNOTATION, backupName } from '../../api/object-names-labels-and-ports.ts';

test('the bucket keeps the last one through later segments and a lost record, without the name of its table', async () => {
  await using bench = await ArchiveBench.create();
  await bench.reconcile();
  bench.convert();
  const gtid = bench.convert();
  await bench.reconcile();
  const { unsafe } = bench.archiverStatus ?? assert.fail();
  assert.equal(unsafe?.gtid, gtid);
  bench.stage.advance(60_000);
  bench.write();
  await bench.reconcile();
  assert.deepEqual(bench.archiverStatus?.unsafe, unsafe);

  const annotations = { [ANNOTATION.archived]: null };
  editObject(
    bench.stage.cluster,
    'batch/v1',
    'CronJob',
    { ...REF, name: backupName(REF.name) },
    { metadata: { annotations } },
  );
  assert.equal(bench.archiverStatus, undefined);
  await bench.reconcile();
  assert.equal((await bench.segments()).at(-1)?.unsafe?.gtid, gtid);
  assert.match(JSON.stringify(bench.archiverStatus), new RegExp(`"gtid":"${gtid}"`));
  assert.doesNotMatch(JSON.stringify(await bench.segments()), /app\.t/);
});

test('it is forgotten when the volumes go back to before it: no backup could ever have it', async () => {
  await using bench = await ArchiveBench.create();
  await bench.reconcile();
  const snapshot = bench.copy();
  bench.convert();
  await bench.reconcile();
  assert.ok(bench.archiverStatus?.unsafe);
  bench.goBack(snapshot);
  assert.equal((await bench.reconcile()).state, 'Archived');
  assert.equal(bench.archiverStatus?.unsafe, undefined);
});
