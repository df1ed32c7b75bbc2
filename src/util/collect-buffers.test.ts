import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { BUFFER_COLLECTION_FLAGS } from './collect-buffers.ts';

/** Counts one chunk, and prints whether that has freed a buffer which nothing refers to. */
const PROGRAM = `
  const { countReadBytes } = await import('${import.meta.resolve('./collect-buffers.ts')}');
  const garbageBytes = 8 * 2 ** 20;
  globalThis.gc?.();
  (() => void Buffer.allocUnsafeSlow(garbageBytes))();
  const before = process.memoryUsage().arrayBuffers;
  countReadBytes(Number(process.argv[1]));
  console.log(before - process.memoryUsage().arrayBuffers >= garbageBytes);`;

const isFreedAfter = (bytes: number, flags: readonly string[]): boolean =>
  JSON.parse(
    execFileSync(process.execPath, [...flags, '--input-type=module', '-e', PROGRAM, `${bytes}`], {
      encoding: 'utf8',
    }),
  );

test('unused buffers are freed once 4 MiB have been read, and not after a small read', () => {
  assert.equal(isFreedAfter(4 * 2 ** 20, BUFFER_COLLECTION_FLAGS), true);
  assert.equal(isFreedAfter(1_024, BUFFER_COLLECTION_FLAGS), false);
});

test('a program without the flags for collecting buffers reads on, and collects nothing', () => {
  assert.equal(isFreedAfter(4 * 2 ** 20, []), false);
});
