/**
 * Wires up the simulation for one scenario: the embedded cluster, the event sources, and one or two
 * reconciler processes. Only `run` advances the clock, so every scenario is deterministic.
 */

import {
  API_VERSION,
  backupName,
  KIND,
  LABEL,
  type MysqlRef,
  parsePodName,
  podName,
  refKey,
} from '../../../src/api/object-names-labels-and-ports.ts';
import type { DesiredSettings } from '../../../src/controller/desired/operator-settings-types.ts';
import type { ReconcileResult } from '../../../src/controller/result.ts';
import { resync } from '../../../src/controller/resync/resync.ts';
import type { AgentContainer, AgentStep } from '../../../src/dev/fakes/agent/index.ts';
import { EmbeddedCluster } from '../../../src/dev/fakes/embedded-cluster.ts';
import { EventSources, notificationHeaders } from '../../../src/dev/fakes/event-sources.ts';
import {
  earliest,
  handlerFor,
  type JsonObject,
  nameOf,
  namespaceOf,
  Store,
  textAt,
} from '../../../src/dev/fakes/kubernetes/index.ts';
import type { Server } from '../../../src/dev/fakes/mysql/index.ts';
import { VirtualTime } from '../../../src/dev/fakes/time/virtual-time.ts';
import { KubernetesClient } from '../../../src/kubernetes/client.ts';
import type { Cluster } from '../../../src/kubernetes/client-interface.ts';
import { NOTIFICATION, RESYNC } from '../../../src/runtime/event/route-to-mysql.ts';
import { withCachedReads } from '../../support/cached-reads.ts';
import { sendTo } from '../../support/in-process.ts';
import { someSettings } from '../../support/settings.ts';
import { applyMysql, deleteObject, editObject, primaryOf, runNow } from '../../support/user-actions.ts';
import { type Purge, watchLabels, watchPurges, watchSleep } from './agent-oracles.ts';
import { Archivist, type Step } from './archivist.ts';
import type { Around, Call, Go } from './calls.ts';
import { Instance, REPLY_BUDGET, type Sent, type Watched } from './instance.ts';
import { Past } from './past.ts';
import { adopt, type Rest, restOf } from './rest.ts';

/**
 * One call from the reconciler to the Kubernetes API or to a member, recorded as a point where a fault can be
 * injected.
 */
export interface Moment {
  readonly call: Call;
  readonly number: number;
  /** The index of this call among the reconciler's writes, or undefined if the call is a read. */
  readonly write: number | undefined;
  readonly reconcile: number;
  readonly ref: MysqlRef;
}

/**
 * A fault to inject into the simulation. It consists of hooks that can intercept each of the reconciler's
 * calls, events and reconciles while the scenario's steps run.
 */
export interface Perturbation {
  /** A hook that sets the fault up. It runs once, before the scenario's first step. */
  readonly start?: (world: World) => void;
  readonly call?: <T>(moment: Moment, go: Go<T>, world: World) => Promise<T>;
  /** Decides whether and when to deliver an event, and returns the HTTP status that its sender gets. */
  readonly event?: (number: number, deliver: () => Promise<number>, world: World) => Promise<number>;
  readonly reconcile?: (number: number, ref: MysqlRef, world: World) => void;
  /** Wraps every request that the archiver makes. */
  readonly archive?: <T>(number: number, step: Step, go: () => Promise<T>, world: World) => Promise<T>;
  /**
   * A hook that runs before and after each I/O call of a member's agent, so that a fault can kill the agent
   * there.
   */
  readonly agent?: (number: number, agent: AgentContainer, step: AgentStep, world: World) => void;
  /**
   * Controls how two reconcilers interleave. If it is set, their calls are all paused, and this function
   * picks the index of the paused call that runs next.
   */
  readonly schedule?: (waiting: number, world: World) => number;
  /** If true, two reconciler processes receive every event. */
  readonly twins?: boolean;
}

export interface WorldOptions {
  readonly from?: Rest | undefined;
  readonly perturbations?: readonly Perturbation[];
  /** If false, the reconciler runs only on events during the scenario's steps, and never requeues a Mysql. */
  readonly requeues?: boolean;
  readonly trace?: ((line: string) => void) | undefined;
}

export const START = Date.parse('2026-01-02T03:04:05Z');
const NAMESPACES = ['shop', 'lab'];
/**
 * Timers more than this many milliseconds away, such as cron schedules and Job cleanup, do not keep the
 * simulation from counting as converged.
 */
const ANOTHER_DAY = 1_800_000;
/** The simulated milliseconds that a newly started agent needs to run each of its periodic tasks once. */
const WARM_UP = 15_000;
/**
 * The most iterations of the simulation's loop in one call of `run`. Reaching it means that the simulation is
 * stuck in a loop without advancing its clock.
 */
const MOST_STEPS = 100_000;
/**
 * The limit on events at one simulated time. Exceeding it means that two programs call each other in a loop.
 */
const MOST_EVENTS_AT_ONCE = 1_000;

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export class World {
  readonly time: VirtualTime;
  readonly cluster: EmbeddedCluster;
  readonly past: Past;
  /**
   * The reconciler's calls (`moments`) and the events sent to it (`events`) during the scenario's steps.
   * Faults are injected by index into these lists.
   */
  readonly moments: Moment[] = [];
  readonly events: Sent[] = [];
  /** The requests that the archiver made while the scenario's steps ran. */
  readonly steps: Step[] = [];
  reconciles = 0;
  /** True if a fault has deleted the pod of a successful Job, and with it the Job's result. */
  hasLostJobResult = false;
  /** The indexes of the reconciles that began after a Kubernetes object or a member had changed. */
  readonly fresh: number[] = [];
  /** A message for each guarantee that the operator violated. A scenario fails unless this stays empty. */
  readonly violations: string[] = [];
  readonly purges: Purge[] = [];
  /**
   * The number of the reconciler's writes to the Kubernetes API and to MySQL, including those after the
   * scenario's last step.
   */
  writes = 0;
  readonly #options: WorldOptions;
  readonly #ports: { readonly cluster: Cluster; readonly settings: DesiredSettings };
  #instance: Instance;
  #twin: Instance | undefined;
  #archivist: Archivist;
  /**
   * The archiver's pending uploads. Each completes only when nothing else is left to run, which keeps the
   * simulation deterministic.
   */
  readonly #uploads: { readonly work: Promise<unknown>; readonly release: () => void }[] = [];
  #perturbed = false;
  #isFunctionDown = false;
  #requeues: boolean;
  #writesOfWorkload = 0;
  #uids: number;
  /**
   * Counts the changes to Kubernetes objects and members. `#changesBefore` is the count when the last
   * reconcile began.
   */
  #changes = 0;
  #changesBefore = -1;
  /**
   * A counter that every call, event and change in the simulation increments. If it stays the same for one
   * turn of the event loop, nothing is left to run at the current simulated time.
   */
  #stirred = 0;
  /** The simulated time of the latest event, and the number of events that were posted at that time. */
  #instant = { now: 0, events: 0 };
  readonly #held: (() => void)[] = [];

  constructor(options: WorldOptions = {}) {
    const { from } = options;
    this.#options = options;
    this.#requeues = options.requeues ?? true;
    this.#uids = from?.uids ?? 0;
    this.time = new VirtualTime(from?.now ?? START);
    const clock = () => new Date(this.time.now);
    const uid = () => {
      this.#uids += 1;
      return `${`${this.#uids}`.padStart(8, '0')}-0000-4000-8000-000000000000`;
    };
    const store = new Store();
    if (from) store.restore(from.snapshot);
    const earlier = from ? { volumes: from.volumes, buckets: from.buckets.copy() } : {};
    this.cluster = new EmbeddedCluster({ clock, uid, store, ...earlier });
    this.#watchAgents();
    if (from) adopt(this.cluster, from, (by) => this.#move(this.time.now + by));
    else this.#prepare();
    this.past = new Past(this.cluster.api);
    this.#ports = {
      cluster: new KubernetesClient({
        send: withCachedReads(sendTo(handlerFor(this.cluster.api, { clock })), this.cluster.api),
        clock,
        instance: 'plan',
      }),
      settings: { ...someSettings(uid), memberRouting: true },
    };
    this.#instance = this.#newInstance('');
    this.#archivist = this.#newArchivist();
    const { api, model } = this.cluster;
    new EventSources(this.cluster, {
      source: 'https://10.96.0.1:443',
      sink: 'http://unused',
      clock,
      pause: (milliseconds) => this.time.sleep(milliseconds),
      post: (sent) => this.#post(sent),
      archive: (ref) => this.#archivist.reconcile(ref),
    });
    const stir = () => {
      this.#stirred += 1;
      this.#changes += 1;
    };
    api.onChange(({ type, stored }) => {
      stir();
      if (this.#options.trace && stored.resource !== 'events.')
        this.trace(`      ${type.toLowerCase()} ${stored.resource.split('.')[0]} ${stored.name}`);
    });
    model.onChange(stir);
  }

  trace(line: string): void {
    this.#options.trace?.(`${((this.time.now - START) / 1_000).toFixed(3).padStart(8)}s  ${line}`);
  }

  // --- What a scenario's steps can do as a user: apply, edit, delete, back up ---

  apply(ref: MysqlRef, spec: JsonObject, annotations: JsonObject = {}): void {
    applyMysql(this.cluster, ref, spec, annotations);
  }

  delete(apiVersion: string, kind: string, ref: MysqlRef, gracePeriodSeconds?: number): void {
    deleteObject(this.cluster, apiVersion, kind, ref, gracePeriodSeconds);
  }

  edit(apiVersion: string, kind: string, ref: MysqlRef, patch: JsonObject): void {
    editObject(this.cluster, apiVersion, kind, ref, patch);
  }

  /** Starts a backup Job from the Mysql's CronJob, as a user would. */
  backUp({ namespace, name }: MysqlRef, job: string): void {
    runNow(this.cluster, { namespace, name: backupName(name) }, job);
  }

  server({ namespace, name }: MysqlRef, ordinal: number): Server | undefined {
    return this.cluster.model.server(namespace, podName(name, ordinal));
  }

  primary(ref: MysqlRef): Server | undefined {
    return primaryOf(this.cluster, ref);
  }

  mysqls(): JsonObject[] {
    const { api } = this.cluster;
    return [...api.list(api.kindOf(API_VERSION, KIND))];
  }

  /** Deletes all running and finished pods of backup Jobs without a grace period, as when their nodes die. */
  loseJobs(): void {
    const { api } = this.cluster;
    const kind = api.kindOf('v1', 'Pod');
    for (const pod of api.list(kind)) {
      if (!textAt(pod, 'metadata', 'labels', LABEL.job)) continue;
      this.trace(`!!    ${nameOf(pod)} is gone`);
      this.hasLostJobResult ||= textAt(pod, 'status', 'phase') === 'Succeeded';
      api.delete(kind, namespaceOf(pod), nameOf(pod), { gracePeriodSeconds: 0 });
    }
  }

  // --- What an injected fault can do: kill the reconciler or the archiver, or run a second one ---

  /**
   * Kills the reconciler: its reconciles stop where they are, and its callers get no response. A new process
   * takes the next event.
   */
  crash(): void {
    this.trace('!!    the function is killed');
    this.#instance.kill();
    this.#instance = this.#newInstance('');
  }

  /** Takes the reconciler down or brings it back. While it is down, no event is delivered. */
  setFunctionDown(isDown: boolean): void {
    this.#isFunctionDown = isDown;
    this.crash();
    this.#twin?.kill();
    this.#twin = undefined;
  }

  /** Delivers an event to every reconciler process, bypassing the scenario's faults. */
  async deliver(sent: Sent): Promise<number> {
    if (this.#isFunctionDown) return 0;
    if (this.#options.perturbations?.some(({ twins }) => twins)) {
      const [status] = await Promise.all([this.#instance.post(sent), this.#second().post(sent)]);
      return status;
    }
    return this.#instance.post(sent);
  }

  /** Has a second reconciler process run a whole reconcile of the Mysql now. */
  async reconcileOfTwin(ref: MysqlRef): Promise<void> {
    this.trace('!!    another process takes a look');
    await this.#second().post(resyncOf(ref));
    this.cluster.settle();
  }

  /** Kills the archiver. A new process takes the next call. */
  crashArchive(): void {
    this.trace('!!    the archive function is killed');
    this.#archivist.kill();
    this.#archivist = this.#newArchivist();
  }

  /** Has a second archiver process archive the Mysql's binary log now. */
  async archiveOfTwin(ref: MysqlRef): Promise<void> {
    this.trace('!!    another process archives');
    await this.#newArchivist(false).reconcile(ref);
  }

  // --- Running the simulation ---

  /**
   * Calls `run`, which performs the scenario's steps, with fault injection switched on. The reconciler's
   * calls and events are recorded meanwhile.
   */
  async workload(run: () => Promise<void>): Promise<void> {
    if (this.#options.from) await this.#warmUp();
    this.#perturbed = true;
    for (const { start } of this.#options.perturbations ?? []) start?.(this);
    await run();
    this.#perturbed = false;
    if (!this.#requeues) {
      this.#requeues = true;
      this.#instance.kill();
      this.#instance = this.#newInstance('');
    }
  }

  /** Triggers a reconcile and binlog archiving for every Mysql, as the resync does once an hour. */
  resync(): void {
    for (const mysql of this.mysqls()) {
      const namespace = textAt(mysql, 'metadata', 'namespace') ?? '';
      const ref = { namespace, name: textAt(mysql, 'metadata', 'name') ?? '' };
      void this.#post(resyncOf(ref));
      void this.#archivist.reconcile(ref);
    }
  }

  /**
   * Runs the real resync once, which posts events only for Mysqls that may need work. `period` is the minutes
   * between two of its runs.
   */
  async scheduledResync(period: number): Promise<void> {
    const options = {
      cluster: this.#ports.cluster,
      clock: () => new Date(this.time.now),
      period,
      concurrency: 1,
      all: false,
      post: async (ref: MysqlRef) => void this.#post(resyncOf(ref)),
      postToArchive: async (ref: MysqlRef) => void this.#archivist.reconcile(ref),
      onUndelivered: () => undefined,
    };
    await resync(options, new AbortController().signal);
  }

  /**
   * Sends the reconciler all events that were recorded during the scenario's steps a second time, all at
   * once.
   */
  async replay(): Promise<void> {
    const statuses = Promise.all(this.events.map((sent) => this.deliver(sent)));
    await this.run(REPLY_BUDGET * 2);
    await statuses;
  }

  /**
   * Advances the simulation until nothing more happens by itself. Returns false if that takes longer than
   * `most` milliseconds. `check` is called each time before the clock moves.
   */
  async run(most: number, check?: () => Promise<void>): Promise<boolean> {
    const end = this.time.now + most;
    for (let steps = 0; steps < MOST_STEPS; steps += 1) {
      await this.#drain();
      if ((await this.#finishUpload()) || (await this.cluster.jobs.rested()) || this.#releaseOne()) continue;
      await check?.();
      const isAtRest = await this.#moveOn(end);
      if (isAtRest !== undefined) return isAtRest;
    }
    throw new Error('time stands still: the world runs in circles');
  }

  rest(): Rest {
    return restOf(this.cluster, { now: this.time.now, uids: this.#uids });
  }

  // --- Private methods: setup, the simulated clock, and the routing of calls and events through faults ---

  /**
   * Lets the agents start up after the simulated cluster is restored from a snapshot. Their first
   * notifications are discarded, because they report nothing new to the reconciler or the archiver.
   */
  async #warmUp(): Promise<void> {
    const { agents } = this.cluster;
    const { sinks } = agents;
    agents.sinks = { operator: async () => 204, archiver: async () => 204 };
    await this.run(WARM_UP);
    agents.sinks = sinks;
  }

  #watchAgents(): void {
    const { cluster } = this;
    const report = (violation: string) => void this.violations.push(violation);
    watchLabels(cluster, report);
    watchSleep(cluster, report);
    watchPurges(cluster, this.purges);
    const log = ({ pod }: Server, message: string): void => {
      this.trace(`agent ${pod}: ${message}`);
      // Any failed agent task fails the scenario, because the simulation injects only errors that the agent
      // should handle.
      if (/^\w+ has failed: /.test(message)) report(`in the agent of ${pod}, ${message}`);
    };
    const watchers = this.#options.perturbations?.flatMap(({ agent }) => agent ?? []) ?? [];
    let steps = 0;
    const step = (agent: AgentContainer, one: AgentStep): void => {
      if (!this.#perturbed) return;
      for (const watcher of watchers) watcher(steps, agent, one, this);
      steps += 1;
    };
    cluster.agents.hooks = { log, ...(watchers.length > 0 && { step }) };
  }

  #prepare(): void {
    this.cluster.installCrd();
    for (const name of NAMESPACES)
      this.cluster.applyYaml(JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
  }

  /**
   * Advances the simulated clock to the next activity. Returns undefined if there is new activity, true if
   * the simulation has converged, and false if the clock reached `end` first.
   */
  async #moveOn(end: number): Promise<boolean | undefined> {
    const { agents } = this.cluster;
    for (const seen = this.#stirred; seen === this.#stirred; await nextTurn()) {
      const due = earliest(this.time.next, this.cluster.nextDue) ?? Number.POSITIVE_INFINITY;
      if (due - this.time.now > ANOTHER_DAY && agents.areAtRest) return true;
      const next = Math.min(due, agents.nextTick ?? due);
      this.#move(Math.min(next, end));
      if (next > end) return false;
      if (next === due) break;
    }
    return undefined;
  }

  #move(now: number): void {
    this.time.advance(now);
    this.cluster.settle();
  }

  /**
   * Runs everything that is ready at the current time. The simulation does no I/O, so one turn of the event
   * loop without activity means that nothing is left.
   */
  async #drain(): Promise<void> {
    for (let seen = -1; seen !== this.#stirred;) {
      seen = this.#stirred;
      await nextTurn();
      this.cluster.settle();
    }
  }

  async #finishUpload(): Promise<boolean> {
    const upload = this.#uploads.shift();
    if (!upload) return false;
    await upload.work;
    upload.release();
    return true;
  }

  #releaseOne(): boolean {
    if (this.#held.length === 0) return false;
    const schedule = this.#options.perturbations?.find((one) => one.schedule)?.schedule;
    const [release] = this.#held.splice(schedule?.(this.#held.length, this) ?? 0, 1);
    release?.();
    return true;
  }

  async #post(sent: Sent): Promise<number> {
    this.#stirred += 1;
    const { now } = this.time;
    this.#instant = { now, events: this.#instant.now === now ? this.#instant.events + 1 : 1 };
    if (this.#instant.events > MOST_EVENTS_AT_ONCE) {
      // The event is dropped, because the loop would otherwise never let the simulation's checks run.
      this.violations.push(`events cause each other without end: ${labelOf(sent)}`);
      return 204;
    }
    const deliver = async () => {
      const begun = this.time.now;
      const status = await this.deliver(sent);
      this.#stirred += 1;
      const took = this.time.now - begun;
      if (took > REPLY_BUDGET) this.violations.push(`an event was answered after ${took} ms`);
      if (status !== 204 && status !== 503 && status !== 0)
        this.violations.push(`an event was answered with ${status}`);
      return status;
    };
    if (!this.#perturbed) return deliver();
    const number = this.events.push(sent) - 1;
    this.trace(`event ${number}: ${labelOf(sent)}`);
    const around = (this.#options.perturbations ?? []).reduce<() => Promise<number>>(
      (inner, { event }) => (event ? () => event(number, inner, this) : inner),
      deliver,
    );
    const status = await around();
    this.#stirred += 1;
    if (status !== 204) this.trace(`event ${number} was answered with ${status}`);
    return status;
  }

  #second(): Instance {
    this.#twin ??= this.#newInstance("'");
    return this.#twin;
  }

  #newArchivist(isCounted = true): Archivist {
    return new Archivist({
      time: this.time,
      embedded: this.cluster,
      cluster: this.#ports.cluster,
      around: async (step, go) => {
        this.#stirred += 1;
        const perturbations = isCounted && this.#perturbed ? (this.#options.perturbations ?? []) : [];
        if (isCounted && this.#perturbed) {
          this.trace(`archive ${this.steps.length}: ${step.what}`);
          this.steps.push(step);
        }
        const number = this.steps.length - 1;
        const around = perturbations.reduce(
          (inner, { archive }) => (archive ? () => archive(number, step, inner, this) : inner),
          go,
        );
        return around().finally(() => {
          this.#stirred += 1;
        });
      },
      notify: (ref) =>
        void this.#post({ headers: notificationHeaders(ref.namespace, ref.name, 'archive'), body: '' }),
      quiet: (work) => {
        const { promise, resolve } = Promise.withResolvers<void>();
        // Suppress an unhandled rejection: the upload may fail while it still waits in this queue. The
        // archiver gets the error from its own promise.
        this.#uploads.push({ work: work.catch(() => undefined), release: resolve });
        return promise;
      },
    });
  }

  #newInstance(mark: string): Instance {
    const { cluster, settings } = this.#ports;
    return new Instance({
      time: this.time,
      cluster,
      members: this.cluster.members,
      doorbell: async (address) => this.cluster.clients.doorbellStatusAt(address),
      settings,
      requeues: this.#requeues,
      begin: (ref) => this.#begin(ref, mark),
      onLate: (what) => this.violations.push(what),
    });
  }

  #begin(ref: MysqlRef, mark: string): Watched {
    const reconcileNumber = this.reconciles;
    const counted = this.#perturbed && mark === '';
    const perturbations = this.#perturbed ? (this.#options.perturbations ?? []) : [];
    if (counted) {
      this.reconciles += 1;
      if (this.#changes !== this.#changesBefore) this.fresh.push(reconcileNumber);
      this.#changesBefore = this.#changes;
      for (const one of perturbations) one.reconcile?.(reconcileNumber, ref, this);
    }
    const held = perturbations.some(({ schedule }) => schedule);
    const around: Around = async (call, go) => {
      this.#stirred += 1;
      if (held) {
        await new Promise<void>((release) => this.#held.push(release));
        this.#stirred += 1;
      }
      const really: typeof go = async (instead) => {
        const result = await go(instead);
        if (call.write) this.writes += 1;
        return result;
      };
      let wrapped = really;
      let reported = '';
      if (counted) {
        const number = this.moments.length;
        const moment = {
          call,
          number,
          write: call.write ? this.#writesOfWorkload++ : undefined,
          reconcile: reconcileNumber,
          ref,
        };
        this.moments.push(moment);
        reported = ` ${number}`;
        for (const one of perturbations) {
          const inner = wrapped;
          const { call: aside } = one;
          if (aside) wrapped = () => aside(moment, inner, this);
        }
      }
      try {
        const result = await wrapped();
        if (call.write) this.trace(`   call${mark}${reported}: ${call.verb} ${call.what}`);
        return result;
      } catch (error) {
        this.trace(
          `   call${mark}${reported}: ${call.verb} ${call.what} failed: ${(error as Error).message}`,
        );
        throw error;
      } finally {
        this.#stirred += 1;
      }
    };
    const end = (result: ReconcileResult) => {
      this.#stirred += 1;
      if (result.callsArchiver) void this.#archivist.reconcile(ref);
      this.trace(
        `pass${mark} ${counted ? reconcileNumber : ''} over ${refKey(ref)}: ${result.state}, ${result.writes} writes. ${result.message}`,
      );
    };
    return { around, end };
  }
}

const resyncOf = ({ namespace, name }: MysqlRef): Sent => ({
  headers: { ...notificationHeaders(namespace, name, 'resync'), 'ce-type': RESYNC },
  body: '',
});

function labelOf({ headers }: Sent): string {
  if (headers['ce-type'] === NOTIFICATION) return `nudge ${headers['ce-subject']}`;
  if (headers['ce-type'] === RESYNC) return `resync ${headers['ce-subject']}`;
  const what = headers['Ce-Type']?.split('.').at(-1);
  return `${headers['Ce-Kind']} ${headers['Ce-Namespace']}/${headers['Ce-Name']} ${what}`;
}

/** Returns the `namespace/name` of the Mysql that an event is about. */
export function concerned({ headers }: Sent): string {
  const subject = headers['ce-subject'];
  if (subject) return subject;
  const name = headers['Ce-Name'] ?? '';
  const cluster = headers['Ce-Kind'] === 'Pod' ? parsePodName(name)?.cluster : name;
  return `${headers['Ce-Namespace']}/${cluster}`;
}
