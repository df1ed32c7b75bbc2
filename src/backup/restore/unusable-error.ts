/** The error that makes a restore try again without a particular backup or binlog segment. */

import { Permanent } from '../../errors.ts';
import { messageOf } from '../../util/error-message.ts';
import { StoreError } from '../store/store.ts';

/**
 * Thrown when a backup or binlog segment cannot be used for this restore. Another plan may still reach the
 * same data.
 */
export class Unusable extends Permanent {
  /** The name of the backup or segment. */
  readonly what: string;

  constructor(what: string, message: string, cause?: unknown) {
    super(message, { cause });
    this.what = what;
  }
}

/** The backups and segments that were found unusable, by name. */
export type Unusables = ReadonlyMap<string, Unusable>;

/**
 * Passes a download through, and throws Unusable if the object was modified or deleted. `describe` builds the
 * error message from the cause.
 */
export async function* orUnusable(
  chunks: AsyncIterable<Uint8Array>,
  what: string,
  describe: (why: string) => string,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  try {
    yield* chunks;
  } catch (cause) {
    signal.throwIfAborted();
    if (cause instanceof StoreError && cause.reason !== 'missing') throw cause;
    throw new Unusable(what, describe(messageOf(cause)), cause);
  }
}
