/** An ordered, concurrent map for reading or deleting many objects of a bucket. */

/**
 * Maps items through an asynchronous function with limited concurrency, and yields the results in input
 * order. The first failure is thrown after all running calls have settled.
 */
export async function* mapConcurrently<Item, Result>(
  items: AsyncIterable<Item> | Iterable<Item>,
  concurrency: number,
  work: (item: Item) => Promise<Result>,
): AsyncGenerator<Result> {
  const running: Promise<Result>[] = [];
  try {
    for await (const item of items) {
      const next = work(item);
      // Prevent an unhandled rejection. An early failure is thrown when its result is due.
      next.catch(() => undefined);
      if (running.push(next) === concurrency) yield* running.splice(0, 1);
    }
    yield* running;
  } finally {
    await Promise.allSettled(running);
  }
}
