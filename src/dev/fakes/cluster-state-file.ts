/**
 * Saves the embedded cluster's objects and MySQL data to a file, so that they survive a restart. The file is
 * written under a temporary name and then renamed, so that a crash cannot truncate it.
 */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { messageOf } from '../../util/error-message.ts';
import type { EmbeddedCluster } from './embedded-cluster.ts';
import { type Snapshot, Store } from './kubernetes/index.ts';
import type { SavedVolume } from './mysql/index.ts';

interface Saved {
  readonly objects: Snapshot;
  readonly volumes: Record<string, SavedVolume>;
}

export interface Restored {
  readonly store: Store;
  readonly volumes: Record<string, SavedVolume>;
}

/** The delay between a change and the write of the file, so that a burst of changes needs only one write. */
const DEBOUNCE_MS = 200;

/**
 * Loads the saved objects and volumes, which are empty if the file does not exist. Throws an Error that names
 * the file if it cannot be read.
 */
export function restoreFrom(file: string): Restored {
  const store = new Store();
  if (!existsSync(file)) return { store, volumes: {} };
  try {
    const { objects, volumes } = JSON.parse(readFileSync(file, 'utf8'), (_key, value) =>
      isSet(value) ? new Set(value.$set) : value,
    ) as Saved;
    store.restore(objects);
    return { store, volumes };
  } catch (cause) {
    throw new Error(
      `${file} holds no embedded cluster: ${messageOf(cause)}. Remove it, or name another file.`,
      { cause },
    );
  }
}

/** Writes the file after every burst of changes. The returned function writes it a last time and stops. */
export function persistTo(file: string, { api, model }: EmbeddedCluster): () => void {
  let timer: NodeJS.Timeout | undefined;
  const write = () => {
    timer = undefined;
    const saved: Saved = { objects: api.store.snapshot(), volumes: model.volumes };
    const text = JSON.stringify(saved, (_key, value: unknown) =>
      value instanceof Set ? { $set: [...value] } : value,
    );
    // Only the owner may read the file, because it contains passwords.
    writeFileSync(`${file}.new`, text, { mode: 0o600 });
    renameSync(`${file}.new`, file);
  };
  const stop = api.onChange(() => {
    timer ??= setTimeout(write, DEBOUNCE_MS);
  });
  return () => {
    stop();
    clearTimeout(timer);
    write();
  };
}

const isSet = (value: unknown): value is { readonly $set: readonly unknown[] } =>
  typeof value === 'object' && value !== null && '$set' in value && Array.isArray(value.$set);
