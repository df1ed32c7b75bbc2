/**
 * Checks the invariants that must hold at every step of a scenario that combines two features. The checks
 * read rows from the servers and the bucket, and do not trust the operator's GTID sets.
 */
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

/**
 * The longest downtime that a scenario tolerates. It exceeds any simulated failover, wake-up or restore, even
 * one that has to wait for the next resync.
 */
export const LONGEST_OUTAGE = 8 * MINUTE;

export class Oracles {
  readonly #world: World;
  readonly #client: Client;
  /**
   * Caches the rows that the last simulated restore recovered. The cache is valid while the bucket's list of
   * object names equals `objects`.
   */
  #restored: { readonly objects: string; readonly rows: ReadonlySet<string> | Error } | undefined;
  /**
   * Whether spec.backup enables continuous binlog archiving, and when that setting last changed. The RPO
   * depends on the setting, so it counts from that time at the earliest.
   */
  #kind: { readonly continuous: boolean; readonly since: number } | undefined;
  /**
   * Caches, for each write, the time by which it must be in a backup or the binlog archive. Computing it
   * parses a cron schedule, which is slow.
   */
  #deadlines = new WeakMap<Write, number>();
  /** The time since which the Mysql is expected to serve, or undefined while it is not. */
  #expectedSince: number | undefined;

  constructor(world: World, client: Client) {
    this.#world = world;
    this.#client = client;
  }

  /**
   * Returns a message if an acknowledged write is lost, downtime is too long, or Protected=True is untrue.
   * `shouldServe` is false while downtime is expected, as during hibernation.
   */
  async broken(shouldServe: boolean): Promise<string | undefined> {
    return this.#unreadable() ?? this.#unavailable(shouldServe) ?? (await this.#unprotected());
  }

  /**
   * Returns whether a restore must include this write by now, given that the Protected condition is True.
   * That is usually so once the write is older than the RPO.
   */
  isDue(write: Write, stopped = isStopped(this.#world)): boolean {
    const { backup, size } = mysqlIn(this.#world)?.spec ?? {};
    if (!backup) return false;
    // Once the members have stopped, every write must be in the bucket. The exception is a sleeping Mysql
    // without binlog archiving, which wakes up for its next scheduled backup.
    if (stopped && (size === 0 || backup.continuous !== false)) return true;
    const at = Math.max(write.at, this.#kind?.since ?? 0);
    const deadline = this.#deadlines.get(write) ?? restorableBy(backup, at);
    this.#deadlines.set(write, deadline);
    return this.#world.time.now >= deadline;
  }

  #unreadable(): string | undefined {
    const { api, model } = this.#world.cluster;
    // Look for lost writes behind both the primary Service and the "awake" Service, to which the doorbell
    // forwards clients once a sleeping Mysql has woken.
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
    this.#expectedSince = shouldServe && !isIdle ? (this.#expectedSince ?? now) : undefined;
    const since = Math.max(failingSince ?? now, this.#expectedSince ?? now);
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

  /**
   * Returns the rows that `restore: {}` would recover. It reads a copy of the bucket, which simulated outages
   * of the store do not affect.
   */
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
