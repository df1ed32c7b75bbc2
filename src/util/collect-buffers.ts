/**
 * Frees the buffers of a socket's reads soon. They live outside the JavaScript heap, so V8 collects them only
 * once they amount to tens of MiB, and glibc keeps much of that peak.
 */

/** The Node flags that `countReadBytes` needs. The second one makes a collection free the buffers at once. */
export const BUFFER_COLLECTION_FLAGS: readonly string[] = [
  '--expose-gc',
  '--no-concurrent-array-buffer-sweeping',
];

const BYTES_PER_COLLECTION = 4 * 2 ** 20;

let uncollectedBytes = 0;

/**
 * Counts bytes that were read, and collects the young generation after every few MiB. It has no effect in a
 * program that was started without `BUFFER_COLLECTION_FLAGS`.
 */
export function countReadBytes(bytes: number): void {
  uncollectedBytes += bytes;
  if (uncollectedBytes < BYTES_PER_COLLECTION) return;
  uncollectedBytes = 0;
  globalThis.gc?.({ type: 'minor' });
}
