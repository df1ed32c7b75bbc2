import { Permanent } from '../../errors.ts';
import { messageOf } from '../../util/message-of.ts';
import { StoreError } from '../store/store.ts';

/** A backup or a segment of the log is of no use for this restore. There may be another way to the same data. */
export class Unusable extends Permanent {
  /** Name of the backup or of the segment. */
  readonly what: string;

  constructor(what: string, message: string, cause?: unknown) {
    super(message, { cause });
    this.what = what;
  }
}

/** All that turned out to be unusable, by its name. */
export type Unusables = ReadonlyMap<string, Unusable>;

/** The same chunks. Throws Unusable when they are not what was stored: somebody has changed or removed them. `inWords`: the message for that reason. */
export async function* orUnusable(
  chunks: AsyncIterable<Uint8Array>,
  what: string,
  inWords: (why: string) => string,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  try {
    yield* chunks;
  } catch (cause) {
    signal.throwIfAborted();
    if (cause instanceof StoreError && cause.reason !== 'missing') throw cause;
    throw new Unusable(what, inWords(messageOf(cause)), cause);
  }
}
