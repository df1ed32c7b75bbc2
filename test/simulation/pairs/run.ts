/**
 * Holds the state of a running scenario that combines two features: the manifest, the client and the clock.
 * It checks the invariants at every step.
 */
import { API_VERSION, KIND } from '../../../src/api/object-names-labels-and-ports.ts';
import type { JsonObject } from '../../../src/dev/fakes/kubernetes/index.ts';
import { annotateMysql } from '../../support/user-actions.ts';
import { DB, KEYS } from '../scenarios/workloads.ts';
import { World } from '../scenarios/world.ts';
import { Client } from './client.ts';
import { Oracles } from './oracles.ts';
import { Outages } from './outages.ts';
import { RESYNC } from './rpo.ts';
import { clockTime, conditionIn, MINUTE, mysqlIn, SECOND } from './site.ts';

/** The error that ends a scenario when an invariant is violated. */
export class Broken extends Error {
  override readonly name = 'Broken';
}

/**
 * A scenario treats the status as settled once it has not changed for this long. That is long enough for an
 * idle Mysql to fall asleep, and for the status to suggest accept-data-loss.
 */
const CALM = 75 * SECOND;
const LONGEST_CHANGE = 6 * MINUTE;

export class Run {
  readonly outages = new Outages();
  readonly world: World;
  readonly client: Client;
  readonly oracles: Oracles;
  /** The spec.size that the Mysql has when it is not hibernated. */
  size: number;
  /**
   * Each predicate is true while a fault makes downtime unavoidable, such as a store outage during a restore.
   * The downtime check is suspended while any of them is true.
   */
  readonly excuses = new Set<() => boolean>();
  /**
   * Callbacks that run at every step, so that the simulated user or a fault can react to the current state.
   */
  readonly reactions = new Set<() => void>();
  /** The reasons that the Ready and Protected conditions have had so far. */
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

  /**
   * Logs a step of the scenario, such as a spec change. It also makes the simulated client write now and
   * frequently afterwards, when writes are most at risk.
   */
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

  /** Advances the simulated time. Rejects with Broken if an invariant is violated meanwhile. */
  async wait(milliseconds: number): Promise<void> {
    await this.world.run(milliseconds, () => this.#step());
  }

  /**
   * Advances the simulated time until `isDone`. Returns false if that takes more than `most` milliseconds.
   */
  async until(isDone: () => boolean, most: number): Promise<boolean> {
    const end = this.world.time.now + most;
    while (!isDone() && this.world.time.now < end) await this.wait(15 * SECOND);
    return isDone();
  }

  /** Waits as a user does before the next change: until the status stops changing, or for six minutes. */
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

  /**
   * Makes the simulated client write a row, and schedules its next write. The interval grows with the time
   * since the scenario's last step, so that simulating idle hours is cheap.
   */
  #visit(): void {
    const { time } = this.world;
    this.#callOffVisit();
    this.client.visit();
    const pause = Math.min(Math.max((time.now - this.#actedAt) / 2, 2 * SECOND), 10 * MINUTE);
    this.#callOffVisit = time.after(Math.round(pause), () => {
      // The simulated servers and doorbells must reach the present time first. Otherwise a doorbell would
      // count its timeout from the previous event, which can be minutes ago.
      this.world.cluster.settle();
      this.#visit();
    });
  }

  #every(period: number, work: () => void): void {
    const { time } = this.world;
    time.after(period - (time.now % period), () => {
      work();
      this.#every(period, work);
    });
  }
}
