/** What must hold at every step. The oracles read rows, from the servers and from the bucket, and none of the operator's GTID sets. */
import { awakeServiceName, primaryServiceName } from '../../../src/api/object-names-labels-and-ports.ts';
import { readSettings } from '../../../src/backup/job/settings.ts';
import { planRestore } from '../../../src/backup/restore/plan.ts';
import { replay } from '../../../src/dev/fakes/backup/index.ts';
import { endpointsOf } from '../../../src/dev/fakes/kubernetes/index.ts';
import { DB, KEYS } from '../scenarios/workloads.ts';
import type { World } from '../scenarios/world.ts';
import { type Client, inWords, type Write } from './client.ts';
import { restorableBy } from './rpo.ts';
import { clockTime, isProtected, isStopped, MINUTE, mysqlIn, statusInWords } from './site.ts';

export const BUCKET = 'backups';

/** Longer than any failover, wake or restore of modelled servers, and than the wait for one resync. */
export const LONGEST_OUTAGE = 8 * MINUTE;

export class Oracles {
  readonly #world: World;
  readonly #client: Client;
  /** The last restore, and the objects that the bucket had then. */
  #restored: { readonly objects: string; readonly rows: ReadonlySet<string> | Error } | undefined;
  /** The kind of backup, and since when the spec names it. Its RPO cannot hold for the time before. */
  #kind: { readonly continuous: boolean; readonly since: number } | undefined;
  /** By write: what `restorableBy` gives while members run. A schedule is slow to parse. */
  #deadlines = new WeakMap<Write, number>();
  #excusedAt = 0;

  constructor(world: World, client: Client) {
    this.#world = world;
    this.#client = client;
  }

  /** The first promise that is broken now. `shouldServe`: neither the user nor a fault stands in the way. */
  async broken(shouldServe: boolean): Promise<string | undefined> {
    return this.#unreadable() ?? this.#unavailable(shouldServe) ?? (await this.#unprotected());
  }

  /** Whether Protected promises now that a restore has this write. */
  isDue(write: Write, stopped = isStopped(this.#world)): boolean {
    const { backup, size } = mysqlIn(this.#world)?.spec ?? {};
    if (!backup) return false;
    // only a sleeping Mysql without the archive has a later chance: its schedule wakes it
    if (stopped && (size === 0 || backup.continuous !== false)) return true;
    const at = Math.max(write.at, this.#kind?.since ?? 0);
    const deadline = this.#deadlines.get(write) ?? restorableBy(backup, at);
    this.#deadlines.set(write, deadline);
    return this.#world.time.now >= deadline;
  }

  #unreadable(): string | undefined {
    const { api, model } = this.#world.cluster;
    // a doorbell relays to the second one
    const addresses = [primaryServiceName, awakeServiceName].flatMap((nameOf) =>
      endpointsOf(api, DB.namespace, nameOf(DB.name)),
    );
    for (const server of new Set(addresses.map((address) => model.serverAt(address)))) {
      if (!server?.isResponsive) continue;
      const rows = new Set(server.rows);
      const lost = this.#client.owed.filter(({ row }) => !rows.has(row));
      if (lost.length > 0) return `the primary Service leads to ${server.pod}, which lacks ${inWords(lost)}`;
    }
    return undefined;
  }

  #unavailable(shouldServe: boolean): string | undefined {
    const { now } = this.#world.time;
    const { failingSince, isIdle } = this.#client;
    if (!shouldServe || isIdle) this.#excusedAt = now;
    const since = Math.max(failingSince ?? now, this.#excusedAt);
    return now - since > LONGEST_OUTAGE
      ? `no client was served since ${clockTime(since)}, and ${statusInWords(this.#world, 'Ready')}`
      : undefined;
  }

  async #unprotected(): Promise<string | undefined> {
    this.#noteKind();
    if (!isProtected(this.#world)) return undefined;
    const stopped = isStopped(this.#world);
    const due = this.#client.owed.filter((write) => this.isDue(write, stopped));
    if (due.length === 0) return undefined;
    const rows = await this.#restore();
    const claim = statusInWords(this.#world, 'Protected');
    if (rows instanceof Error) return `${claim}, but a restore fails: ${rows.message}`;
    const lost = due.filter(({ row }) => !rows.has(row));
    return lost.length > 0 ? `${claim}, but a restore lacks ${inWords(lost)}` : undefined;
  }

  #noteKind(): void {
    const backup = mysqlIn(this.#world)?.spec.backup;
    const continuous = backup?.continuous !== false;
    if (!backup || this.#kind?.continuous === continuous) return;
    this.#kind = { continuous, since: this.#kind ? this.#world.time.now : 0 };
    this.#deadlines = new WeakMap();
  }

  /** The rows that `restore: {}` would bring. It reads a copy of the bucket, which no outage of the store concerns. */
  async #restore(): Promise<ReadonlySet<string> | Error> {
    const { cluster, time } = this.#world;
    const objects = ((await cluster.buckets.find(BUCKET)?.names()) ?? []).join();
    if (this.#restored?.objects === objects) return this.#restored.rows;
    const env = { ...KEYS, STORE_BUCKET: BUCKET, CLUSTER_NAMESPACE: DB.namespace, CLUSTER_NAME: DB.name };
    const job = {
      settings: readSettings(env),
      store: cluster.buckets.copy().open(env),
      signal: new AbortController().signal,
    };
    const rows = await planRestore(job, new Date(time.now))
      .then((choice) => replay(job.settings, job.store, choice))
      .then(
        ({ data }) => new Set(Object.values(data.rows ?? {})),
        (error: Error) => error,
      );
    this.#restored = { objects, rows };
    return rows;
  }
}
