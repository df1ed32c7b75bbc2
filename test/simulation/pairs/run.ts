/** One scenario under way: the user's manifest, the client, the clock, and the oracles at every step. */
import { API_VERSION, KIND } from '../../../src/api/object-names-labels-and-ports.ts';
import type { JsonObject } from '../../../src/dev/fakes/kubernetes/index.ts';
import { annotateMysql } from '../../support/hands.ts';
import { DB, KEYS } from '../scenarios/workloads.ts';
import { World } from '../scenarios/world.ts';
import { Client } from './client.ts';
import { Oracles } from './oracles.ts';
import { Outages } from './outages.ts';
import { RESYNC } from './rpo.ts';
import { clockTime, conditionIn, MINUTE, mysqlIn, SECOND } from './site.ts';

/** An oracle has found something. The scenario ends there. */
export class Broken extends Error {
  override readonly name = 'Broken';
}

/** A status that stays the same for so long has converged. More than `afterIdle`, and than the wait before a loss may be accepted. */
const CALM = 75 * SECOND;
const LONGEST_CHANGE = 6 * MINUTE;

export class Run {
  readonly outages = new Outages();
  readonly world: World;
  readonly client: Client;
  readonly oracles: Oracles;
  /** The members of the manifest while it is not hibernated. */
  size: number;
  /** Causes of an outage that no operator could end. */
  readonly excuses = new Set<() => boolean>();
  /** What the user or a fault does whenever it applies. Called at every step. */
  readonly reactions = new Set<() => void>();
  /** The reasons of Ready and of Protected that the status has shown. */
  readonly seen = new Set<string>();
  #spec: JsonObject;
  #isHibernated = false;
  #isDeleted = false;
  #actedAt: number;
  #callOffVisit = (): void => undefined;
  #status = { text: '', since: 0 };

  constructor({ size = 3, ...spec }: JsonObject, trace?: (line: string) => void) {
    this.world = new World({ perturbations: [this.outages], trace });
    this.client = new Client(this.world);
    this.oracles = new Oracles(this.world, this.client);
    this.size = Number(size);
    this.#spec = { image: 'mysql:8.4', ...spec };
    this.#actedAt = this.world.time.now;
    const metadata = { name: 's3', namespace: DB.namespace };
    this.world.cluster.applyYaml(
      JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata, stringData: KEYS }),
    );
    this.#every(RESYNC, () => void this.world.scheduledResync(RESYNC / MINUTE));
  }

  get spec(): JsonObject {
    return this.#spec;
  }

  get isHibernated(): boolean {
    return this.#isHibernated;
  }

  /** Announces an act. The client writes just before it, and often after it. */
  act(what: string): void {
    this.#actedAt = this.world.time.now;
    this.#visit();
    this.world.trace(`==    ${what}`);
  }

  /** Changes the manifest, and applies it unless the Mysql is deleted. Null removes a field. */
  change(fields: JsonObject = {}): void {
    const entries = Object.entries({ ...this.#spec, ...fields });
    this.#spec = Object.fromEntries(entries.filter(([, value]) => value !== null));
    if (!this.#isDeleted) this.world.apply(DB, { ...this.#spec, size: this.#isHibernated ? 0 : this.size });
  }

  resize(size: number): void {
    this.size = size;
    this.change();
  }

  hibernate(isHibernated: boolean): void {
    this.#isHibernated = isHibernated;
    this.change();
  }

  annotate(key: string, value: string): void {
    this.world.trace(`==    annotate ${key}=${value}`);
    annotateMysql(this.world.cluster, DB, { [key]: value });
  }

  delete(): void {
    this.#isDeleted = true;
    this.world.delete(API_VERSION, KIND, DB);
  }

  create(): void {
    this.#isDeleted = false;
    this.change();
  }

  /** Lets the time pass. Rejects with Broken. */
  async wait(milliseconds: number): Promise<void> {
    await this.world.run(milliseconds, () => this.#step());
  }

  /** False: it did not come true within `most` milliseconds. */
  async until(isDone: () => boolean, most: number): Promise<boolean> {
    const end = this.world.time.now + most;
    while (!isDone() && this.world.time.now < end) await this.wait(15 * SECOND);
    return isDone();
  }

  /** Waits as a user does before the next change: until the status is calm, or for some minutes. */
  async settle(): Promise<void> {
    const { time } = this.world;
    const began = time.now;
    const isCalm = () =>
      time.now - Math.max(began, this.#status.since) >= CALM &&
      conditionIn(this.world, 'Progressing')?.status !== 'True';
    await this.until(isCalm, LONGEST_CHANGE);
  }

  async #step(): Promise<void> {
    const { world } = this;
    const shouldServe =
      !this.#isDeleted && !this.#isHibernated && ![...this.excuses].some((holds) => holds());
    const broken = world.violations[0] ?? (await this.oracles.broken(shouldServe));
    if (broken) throw new Broken(`${clockTime(world.time.now)}: ${broken}`);
    const reasons = [
      conditionIn(world, 'Ready')?.reason ?? '',
      conditionIn(world, 'Protected')?.reason ?? '',
    ];
    for (const reason of reasons) this.seen.add(reason);
    const text = `${mysqlIn(world)?.metadata.uid} ${reasons}`;
    if (text !== this.#status.text) this.#status = { text, since: world.time.now };
    for (const react of this.reactions) react();
  }

  /** The pauses grow while nobody acts, so that hours cost little. */
  #visit(): void {
    const { time } = this.world;
    this.#callOffVisit();
    this.client.visit();
    const pause = Math.min(Math.max((time.now - this.#actedAt) / 2, 2 * SECOND), 10 * MINUTE);
    this.#callOffVisit = time.after(Math.round(pause), () => this.#visit());
  }

  #every(period: number, work: () => void): void {
    const { time } = this.world;
    time.after(period - (time.now % period), () => {
      work();
      this.#every(period, work);
    });
  }
}
