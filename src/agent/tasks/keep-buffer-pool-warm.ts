/**
 * Makes the server save the list of all pages in its buffer pool, and publishes how far it has loaded them
 * after a start (docs/adr/0059). MySQL by itself saves a quarter of them, and only at a clean shutdown.
 */
import type { Context, Task, Tick } from './task-types.ts';

export interface BufferPool {
  /** The share of the saved pages that the server has loaded, from 0 to 1. Undefined if it loads none. */
  readonly loaded: number | undefined;
  readonly uptimeSeconds: number;
  /** The number of pages that have entered the buffer pool since the server started. */
  readonly newPages: number;
}

export interface BufferPoolPort {
  read(): Promise<BufferPool>;
  /** Sets innodb_buffer_pool_dump_pct to 100, unless the user has given it a value. */
  saveAllPages(): Promise<void>;
  /** Starts saving the list of pages in the background. */
  save(): Promise<void>;
}

/** A member counts as warm at the latest this long after its server has started. */
const MAX_WARM_UP_SECONDS = 3_600;
/** The interval between dumps of the buffer pool. A crashed server and a new clone load the last dump. */
const SAVE_EVERY_MS = 3_600_000;
/** The buffer pool is dumped only after this many new pages, so that an idle server writes nothing. */
const MIN_NEW_PAGES = 1_000;
const STEP_PERCENT = 10;

export function keepingBufferPoolWarm({ publish }: Context, port: BufferPoolPort): Task {
  let connection: number | undefined;
  let isLoading = false;
  let saved = { at: 0, newPages: 0 };

  async function reportLoad(): Promise<void> {
    const { loaded, uptimeSeconds } = await port.read();
    const percent = loaded === undefined || uptimeSeconds >= MAX_WARM_UP_SECONDS ? undefined : 100 * loaded;
    isLoading = percent !== undefined;
    publish('warming', percent && percent - (percent % STEP_PERCENT), true);
  }

  async function saveIfChanged({ now }: Tick): Promise<void> {
    saved = { ...saved, at: now };
    const { loaded, newPages } = await port.read();
    // A dump of a buffer pool that is still loading would overwrite the complete dump with a part of it.
    if (loaded !== undefined || Math.abs(newPages - saved.newPages) < MIN_NEW_PAGES) return;
    await port.save();
    saved = { at: now, newPages };
  }

  return async (tick) => {
    if (tick.state === 'DOWN') return;
    const isNew = tick.connection !== connection;
    if (isNew || isLoading) await reportLoad();
    if (isNew) await port.saveAllPages();
    if (connection === undefined) saved = { at: tick.now, newPages: 0 };
    connection = tick.connection;
    if (tick.now - saved.at >= SAVE_EVERY_MS) await saveIfChanged(tick);
  };
}
