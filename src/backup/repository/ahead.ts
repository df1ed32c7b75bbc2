/**
 * Does the same work for each item, for several at once, and gives the results in the order of the items. Throws the first failure, when nothing is
 * under way any more.
 */
export async function* ahead<Item, Result>(
  items: AsyncIterable<Item> | Iterable<Item>,
  most: number,
  work: (item: Item) => Promise<Result>,
): AsyncGenerator<Result> {
  const underWay: Promise<Result>[] = [];
  try {
    for await (const item of items) {
      const next = work(item);
      // one that fails before its turn has come is told in its turn
      next.catch(() => undefined);
      if (underWay.push(next) === most) yield* underWay.splice(0, 1);
    }
    yield* underWay;
  } finally {
    await Promise.allSettled(underWay);
  }
}
