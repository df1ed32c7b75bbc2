/** Lists, reads, completes and deletes the backups of one Mysql in the bucket. */

import type { MysqlRef } from '../../api/object-names-labels-and-ports.ts';
import { Permanent } from '../../errors.ts';
import { anySignal } from '../../util/any-signal.ts';
import type { Store } from '../store/store.ts';
import { folderOf, MANIFEST, namePrefixAt, startOf } from './backup-object-names.ts';
import { readDocument } from './download-json-document.ts';
import { formatManifest, type Manifest, parseManifest } from './manifest.ts';

/** A summary of the objects that one backup attempt has written to the bucket. */
export interface BackupRun {
  readonly name: string;
  readonly started: Date;
  /**
   * True if the manifest exists, which makes the run a backup. Otherwise the run is in progress or was
   * killed.
   */
  readonly complete: boolean;
  /** The total size of the run's objects, without the manifest. */
  readonly bytes: number;
  /** When the run's newest object was written, by the store's clock. */
  readonly touched: Date;
}

/**
 * The maximum number of other Mysqls that the "no backups" error suggests. The search for them has the
 * timeout below, in milliseconds.
 */
const MAX_NEIGHBOURS = 5;
const NEIGHBOURS_TIMEOUT_MS = 10_000;
/** The size limit of a manifest. It suffices for a backup of 20 TiB in objects of 1 GiB. */
const MAX_MANIFEST_BYTES = 4 * 1024 * 1024;

/** The backups of one Mysql in a store. Methods that access the store throw StoreError. */
export class Catalogue {
  readonly #store: Store;
  readonly #folder: string;

  constructor(store: Store, cluster: MysqlRef) {
    this.#store = store;
    this.#folder = folderOf(cluster);
  }

  key(run: string, object: string): string {
    return `${this.#folder}${run}/${object}`;
  }

  /**
   * Lists complete and incomplete backups, oldest first. `newest` keeps only that many of the latest, to
   * bound the memory of a process that all namespaces share.
   */
  runs(signal: AbortSignal, newest: number = Number.POSITIVE_INFINITY): Promise<readonly BackupRun[]> {
    return this.#runsIn(this.#folder, newest, signal);
  }

  /** Returns the complete backup of this name, or undefined. Only that backup's folder is listed. */
  async backup(name: string, signal: AbortSignal): Promise<BackupRun | undefined> {
    return (await this.#runsIn(this.key(name, ''), 1, signal)).find(({ complete }) => complete);
  }

  /** Yields the names of the complete backups that started at `from` or later, oldest first. */
  async *namesFrom(from: Date, signal: AbortSignal): AsyncGenerator<string> {
    for await (const { key } of this.#store.list(this.#folder, signal, this.#folder + namePrefixAt(from))) {
      const [name = '', object] = key.slice(this.#folder.length).split('/');
      if (object === MANIFEST && startOf(name)) yield name;
    }
  }

  async #runsIn(prefix: string, newest: number, signal: AbortSignal): Promise<readonly BackupRun[]> {
    const found = new Map<string, BackupRun>();
    for await (const { key, at, bytes } of this.#store.list(prefix, signal)) {
      const [folder = '', object] = key.slice(this.#folder.length).split('/');
      // Copy the string, because a slice would keep the whole key in memory.
      const name = Buffer.from(folder).toString();
      const started = startOf(name);
      if (!started) continue;
      const { complete = false, bytes: others = 0, touched = at } = found.get(name) ?? {};
      const isManifest = object === MANIFEST;
      found.set(name, {
        name,
        started,
        complete: complete || isManifest,
        bytes: others + (isManifest ? 0 : bytes),
        touched: new Date(Math.max(+touched, +at)),
      });
      if (found.size > newest) found.delete(found.keys().next().value ?? '');
    }
    return [...found.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /**
   * Reads a backup's manifest. Throws Permanent if the manifest is damaged or the objects do not add up to
   * its size.
   */
  async manifestOf({ name, bytes }: BackupRun, signal: AbortSignal): Promise<Manifest> {
    const text = await readDocument(this.#store, this.key(name, MANIFEST), MAX_MANIFEST_BYTES, signal);
    const manifest = parseManifest(name, text);
    if (bytes === manifest.bytes) return manifest;
    throw new Permanent(
      `backup ${name} is damaged: its objects have ${bytes} bytes together, not ${manifest.bytes}`,
    );
  }

  /** Writes the manifest, which turns the uploaded objects into a complete backup. */
  async complete(manifest: Manifest, signal: AbortSignal): Promise<void> {
    await this.#store.put(this.key(manifest.name, MANIFEST), Buffer.from(formatManifest(manifest)), signal);
  }

  async remove(run: string, signal: AbortSignal): Promise<void> {
    // Delete the manifest first, so that an interrupted deletion leaves nothing that looks like a backup.
    await this.#store.delete(this.key(run, MANIFEST), signal);
    for await (const { key } of this.#store.list(this.key(run, ''), signal)) {
      await this.#store.delete(key, signal);
    }
  }

  /**
   * Aborts unfinished multipart uploads that began before the given time. Object listings do not show their
   * parts.
   */
  async sweep(before: Date, signal: AbortSignal): Promise<void> {
    await this.#store.sweep(this.#folder, before, signal);
  }

  /**
   * Returns a few Mysqls that have backups under the same bucket and prefix, as suggestions for an error
   * message.
   */
  async neighbours(signal: AbortSignal): Promise<readonly string[]> {
    const found = new Set<string>();
    const limit = anySignal([signal, AbortSignal.timeout(NEIGHBOURS_TIMEOUT_MS)]);
    try {
      for await (const { key } of this.#store.list('', limit)) {
        const [, cluster] = /^(.+)\/backups\/[^/]+\/manifest\.json$/.exec(key) ?? [];
        if (cluster) found.add(cluster);
        if (found.size === MAX_NEIGHBOURS) break;
      }
    } catch {
      // Return what was found so far. The bucket may be too large to list in time, or the credentials may not
      // cover other folders.
      signal.throwIfAborted();
    }
    return [...found];
  }
}
