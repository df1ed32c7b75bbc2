import { setImmediate as turn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Those of the objects that outlast a garbage collection. */
export async function stillHeld(objects: readonly WeakRef<object>[]): Promise<object[]> {
  // a WeakRef keeps its object until the end of the turn in which it was made
  await turn();
  // V8 optimizes hot functions on a background thread, and each pending job holds its function's closure. On a
  // busy machine such a job can outlast the collection, so wait until all of them have finished.
  setFlagsFromString('--allow-natives-syntax');
  runInNewContext('%FinalizeOptimization()');
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  return objects.flatMap((one) => one.deref() ?? []);
}
