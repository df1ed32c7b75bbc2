/**
 * Measures the peak memory of the built `backup history` command, which searches the binlog archive for
 * transactions, while it reads a whole archive.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import { microTimestamp } from '../../src/api/timestamp.ts';
import { readSettings } from '../../src/backup/job/settings.ts';
import { newSegmentName } from '../../src/backup/repository/binlog-object-names.ts';
import { storeFrom } from '../../src/backup/store/from-env.ts';
import { HEADER, isTransaction, LENGTH_AT, MAGIC } from '../../src/mysql/binlog/event-format.ts';
import { CHECKSUM_BYTES } from '../../src/mysql/binlog/event-splitter.ts';
import { transactionIn } from '../../src/mysql/binlog/gtid-event.ts';
import { NODE_OPTIONS } from '../../src/plugin/job/manifest.ts';
import { bundles } from '../mysqld/support/bundles.ts';
import { BackupBench } from '../support/backup-job.ts';
import { archived, TIMELINE } from '../support/log-segment.ts';

const { signal } = new AbortController();
const GTID_NUMBER_AT = HEADER + 17;
const PRINT_STATUS =
  "process.on('exit', () => console.error(require('node:fs').readFileSync('/proc/self/status', 'utf8')))";
/** A search that matches no transaction, so that the whole archive is decoded. */
const HISTORY_QUERY = JSON.stringify({ tables: ['absent'], limit: 50 });

function* eventsIn(file: Buffer): Generator<Buffer> {
  for (let at = MAGIC.length; at < file.length; at += file.readUInt32LE(at + LENGTH_AT))
    yield file.subarray(at, at + file.readUInt32LE(at + LENGTH_AT));
}

/**
 * Rewrites a binlog file's GTIDs to continue after the transaction number `last`, so that the file can be
 * archived again as a new segment. Returns that segment's GTID sets and commit times.
 */
function renumber(events: readonly Buffer[], last: number) {
  for (const [index, event] of events.entries()) {
    event.writeBigUInt64LE(BigInt(last + index + 1), GTID_NUMBER_AT);
    event.writeUInt32LE(crc32(event.subarray(0, -CHECKSUM_BYTES)), event.length - CHECKSUM_BYTES);
  }
  const { source, committedAt } = transactionIn(events[0] ?? assert.fail());
  return {
    before: `${TIMELINE}:1${last > 0 ? `,${source}:1-${last}` : ''}`,
    added: `${source}:${last + 1}-${last + events.length}`,
    first: microTimestamp(committedAt),
    last: microTimestamp(transactionIn(events.at(-1) ?? assert.fail()).committedAt),
  };
}

/**
 * Fills a binlog archive with copies of one binlog file up to each of the `sizes`, in bytes, and measures the
 * time and peak memory of a full search at each size.
 */
export async function searchMemory(path: string, sizes: readonly number[]) {
  using programs = await bundles();
  await using bench = await BackupBench.create();
  bench.write('status.cjs', PRINT_STATUS);
  const job = { store: storeFrom(bench.env), settings: readSettings(bench.env), signal };
  const file = await readFile(path);
  const gtidEvents = [...eventsIn(file).filter(isTransaction)];
  const results: { megabytes: number; seconds: number; peakMiB: number }[] = [];
  let copies = 0;
  let name: string | undefined;
  for (const size of sizes) {
    for (; copies * file.length < size; copies += 1) {
      name = newSegmentName(new Date(), name);
      await archived(job, file, { name, ...renumber(gtidEvents, copies * gtidEvents.length) });
    }
    const began = performance.now();
    const { stdout, stderr } = await promisify(execFile)(
      process.execPath,
      ['--require', bench.path('status.cjs'), join(programs.path, 'backup.cjs'), 'history'],
      { env: { ...bench.env, HISTORY_QUERY, NODE_OPTIONS } },
    );
    const { end } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
    // Check that the search read every binlog segment. No member is running, so the only period that it may
    // report as not searched is the time after the last segment.
    assert.ok(end.covered.length === 1 && end.gaps.every(({ to }: { to?: string }) => !to), stdout);
    results.push({
      megabytes: Math.round((copies * file.length) / 1e6),
      seconds: Math.round((performance.now() - began) / 100) / 10,
      peakMiB: Math.round(Number(/VmHWM:\s*(\d+)/.exec(stderr)?.[1]) / 1024),
    });
  }
  return results;
}
