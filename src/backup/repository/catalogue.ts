/** The backups of one cluster, as they lie in the bucket. */

import type { MysqlRef } from '../../api/names.ts';
import { Permanent } from '../../errors.ts';
import type { Store } from '../store/store.ts';
import { formatManifest, type Manifest, parseManifest } from './manifest.ts';
import { folderOf, MANIFEST, startOf } from './names.ts';
import { readDocument } from './read-document.ts';

/** What a run has left in the bucket. */
export interface Run {
  readonly name: string;
  readonly started: Date;
  /** There is a manifest, so it is a backup. Otherwise it is still under way, or was killed. */
  readonly complete: boolean;
  /** Length of all objects together, without the manifest. */
  readonly bytes: number;
  /** When its newest object was written, by the store's clock. */
  readonly touched: Date;
}

/** Clusters that a message names, and milliseconds in which they must be found. */
const MOST_NEIGHBOURS = 5;
const NEIGHBOURS_DEADLINE = 10_000;
/** Enough for 20 TiB, in objects of 1 GiB. */
const MOST_MANIFEST_BYTES = 4 * 1024 * 1024;

/** All methods throw StoreError. */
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

  /** In the order of their start. `newest`: only so many, for a process that tenants share. */
  runs(signal: AbortSignal, newest: number = Number.POSITIVE_INFINITY): Promise<readonly Run[]> {
    return this.#runsIn(this.#folder, newest, signal);
  }

  /** Undefined when there is no such backup. Lists only its own objects. */
  async backup(name: string, signal: AbortSignal): Promise<Run | undefined> {
    return (await this.#runsIn(this.key(name, ''), 1, signal)).find(({ complete }) => complete);
  }

  async #runsIn(prefix: string, newest: number, signal: AbortSignal): Promise<readonly Run[]> {
    const found = new Map<string, Run>();
    for await (const { key, at, bytes } of this.#store.list(prefix, signal)) {
      const [folder = '', object] = key.slice(this.#folder.length).split('/');
      // a copy: a slice would keep the whole key in memory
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

  /** Throws Permanent, too, when the manifest is damaged or data is missing. */
  async manifestOf({ name, bytes }: Run, signal: AbortSignal): Promise<Manifest> {
    const text = await readDocument(this.#store, this.key(name, MANIFEST), MOST_MANIFEST_BYTES, signal);
    const manifest = parseManifest(name, text);
    if (bytes === manifest.bytes) return manifest;
    throw new Permanent(
      `backup ${name} is damaged: its objects have ${bytes} bytes together, not ${manifest.bytes}`,
    );
  }

  /** Makes a backup of all that was uploaded under this name. */
  async complete(manifest: Manifest, signal: AbortSignal): Promise<void> {
    await this.#store.put(this.key(manifest.name, MANIFEST), Buffer.from(formatManifest(manifest)), signal);
  }

  async remove(run: string, signal: AbortSignal): Promise<void> {
    // first it stops being a backup, because this may be cut short at any moment
    await this.#store.delete(this.key(run, MANIFEST), signal);
    for await (const { key } of this.#store.list(this.key(run, ''), signal)) {
      await this.#store.delete(key, signal);
    }
  }

  /** Removes what no list shows: parts of objects whose upload began before then and never ended. */
  async sweep(before: Date, signal: AbortSignal): Promise<void> {
    await this.#store.sweep(this.#folder, before, signal);
  }

  /** Some clusters in the same place that have backups, for a message to a person. */
  async neighbours(signal: AbortSignal): Promise<readonly string[]> {
    const found = new Set<string>();
    const limit = AbortSignal.any([signal, AbortSignal.timeout(NEIGHBOURS_DEADLINE)]);
    try {
      for await (const { key } of this.#store.list('', limit)) {
        const [, cluster] = /^(.+)\/backups\/[^/]+\/manifest\.json$/.exec(key) ?? [];
        if (cluster) found.add(cluster);
        if (found.size === MOST_NEIGHBOURS) break;
      }
    } catch {
      // the bucket is large, or we may not look into the folders of others
      signal.throwIfAborted();
    }
    return [...found];
  }
}
