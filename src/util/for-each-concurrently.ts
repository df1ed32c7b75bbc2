/** Runs an asynchronous function on each item of a list, with limited concurrency. */

/**
 * The maximum number of items in progress at once. It bounds the parallel requests of one reconcile or
 * resync.
 */
const MAX_CONCURRENCY = 8;

export async function forEachConcurrently<T>(
  items: readonly T[],
  work: (item: T) => Promise<void>,
): Promise<void> {
  const rest = items.values();
  const worker = async (): Promise<void> => {
    for (const item of rest) await work(item);
  };
  await Promise.all(Array.from({ length: MAX_CONCURRENCY }, worker));
}
