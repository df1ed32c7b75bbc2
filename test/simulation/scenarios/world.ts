/**
 * Everything that a scenario needs: the embedded cluster, the sources of events, and one or two processes of the function. Only `run` moves the
 * time, so the same scenario always gives the same run.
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
import { applyMysql, deleteObject, editObject, primaryOf, runNow } from '../../support/hands.ts';
import { sendTo } from '../../support/in-process.ts';
import { someSettings } from '../../support/settings.ts';
import { type Purge, watchLabels, watchPurges, watchSleep } from './agent-oracles.ts';
import { Archivist, type Step } from './archivist.ts';
import type { Around, Call, Go } from './calls.ts';
import { Instance, REPLY_BUDGET, type Sent, type Watched } from './instance.ts';
import { Past } from './past.ts';
import { adopt, type Rest, restOf } from './rest.ts';

/** One call of the function during the workload. */
export interface Moment {
  readonly call: Call;
  readonly number: number;
  /** How many writes came before; undefined: it is a read. */
  readonly write: number | undefined;
  readonly reconcile: number;
  readonly ref: MysqlRef;
}

/** A fault. Its functions are called at every call, event and pass of the workload. */
export interface Perturbation {
  /** Called once, before the workload. */
  readonly start?: (world: World) => void;
  readonly call?: <T>(moment: Moment, go: Go<T>, world: World) => Promise<T>;
  /** Delivers the event or not; gives the status that the sender gets. */
  readonly event?: (number: number, deliver: () => Promise<number>, world: World) => Promise<number>;
  readonly reconcile?: (number: number, ref: MysqlRef, world: World) => void;
  /** Called at every step of the archive function. */
  readonly archive?: <T>(number: number, step: Step, go: () => Promise<T>, world: World) => Promise<T>;
  /** Called before and after every call of a port by a member's agent. */
  readonly agent?: (number: number, agent: AgentContainer, step: AgentStep, world: World) => void;
  /** Makes every call wait, and chooses the one that goes on. */
  readonly schedule?: (waiting: number, world: World) => number;
  /** Two processes get every event. */
  readonly twins?: boolean;
}

export interface WorldOptions {
  readonly from?: Rest | undefined;
  readonly perturbations?: readonly Perturbation[];
  /** False: the function never requeues during the workload. */
  readonly requeues?: boolean;
  readonly trace?: ((line: string) => void) | undefined;
}

export const START = Date.parse('2026-01-02T03:04:05Z');
const NAMESPACES = ['shop', 'lab'];
/** Milliseconds. Schedules, and Jobs that are cleaned up long after their end, are no part of what happens now. */
const ANOTHER_DAY = 1_800_000;
/** A new agent has done each of its tasks by then. */
const WARM_UP = 15_000;
/** More steps than this in one `run` mean that the world runs in circles while time stands still. */
const MOST_STEPS = 100_000;

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export class World {
  readonly time: VirtualTime;
  readonly cluster: EmbeddedCluster;
  readonly past: Past;
  /** All calls and events of the workload. Scenarios choose their points from them. */
  readonly moments: Moment[] = [];
  readonly events: Sent[] = [];
  /** Of the archive function. */
  readonly steps: Step[] = [];
  reconciles = 0;
  /** Numbers of the reconciles before which something had changed. */
  readonly fresh: number[] = [];
  /** Must stay empty: promises that the function broke. */
  readonly violations: string[] = [];
  readonly purges: Purge[] = [];
  /** All writes of the function, also those after the workload. */
  writes = 0;
  readonly #options: WorldOptions;
  readonly #ports: { readonly cluster: Cluster; readonly settings: DesiredSettings };
  #instance: Instance;
  #twin: Instance | undefined;
  #archivist: Archivist;
  /** Uploads that wait until nothing else happens. */
  readonly #uploads: { readonly work: Promise<unknown>; readonly release: () => void }[] = [];
  #perturbed = false;
  #isFunctionDown = false;
  #requeues: boolean;
  #writesOfWorkload = 0;
  #uids: number;
  /** Number of changes of objects and members: now, and when the last reconcile began. */
  #changes = 0;
  #changesBefore = -1;
  /** Goes up whenever something happens. While it stays the same, nothing more happens at this moment. */
  #stirred = 0;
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

  // --- what a workload does --------------------------------------------------------------------------------------------------------

  apply(ref: MysqlRef, spec: JsonObject, annotations: JsonObject = {}): void {
    applyMysql(this.cluster, ref, spec, annotations);
  }

  delete(apiVersion: string, kind: string, ref: MysqlRef, gracePeriodSeconds?: number): void {
    deleteObject(this.cluster, apiVersion, kind, ref, gracePeriodSeconds);
  }

  edit(apiVersion: string, kind: string, ref: MysqlRef, patch: JsonObject): void {
    editObject(this.cluster, apiVersion, kind, ref, patch);
  }

  /** Makes a backup now, as a user does. */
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

  /** The pods of backup Jobs are gone at once, as when their nodes die: those that run, and those that have ended. */
  loseJobs(): void {
    const { api } = this.cluster;
    const kind = api.kindOf('v1', 'Pod');
    for (const pod of api.list(kind)) {
      if (!textAt(pod, 'metadata', 'labels', LABEL.job)) continue;
      this.trace(`!!    ${nameOf(pod)} is gone`);
      api.delete(kind, namespaceOf(pod), nameOf(pod), { gracePeriodSeconds: 0 });
    }
  }

  // --- what a perturbation does ----------------------------------------------------------------------------------------------------

  /** Kills the function: its reconciles stop where they are, and its callers get no answer. A new process takes the next event. */
  crash(): void {
    this.trace('!!    the function is killed');
    this.#instance.kill();
    this.#instance = this.#newInstance('');
  }

  /** While it is down, no process of the function runs or starts. */
  setFunctionDown(isDown: boolean): void {
    this.#isFunctionDown = isDown;
    this.crash();
    this.#twin?.kill();
    this.#twin = undefined;
  }

  /** Delivers an event to every process of the function, without the scenario's fault. */
  async deliver(sent: Sent): Promise<number> {
    if (this.#isFunctionDown) return 0;
    if (this.#options.perturbations?.some(({ twins }) => twins)) {
      const [status] = await Promise.all([this.#instance.post(sent), this.#second().post(sent)]);
      return status;
    }
    return this.#instance.post(sent);
  }

  /** Another process makes a whole reconcile of the same Mysql now. */
  async reconcileOfTwin(ref: MysqlRef): Promise<void> {
    this.trace('!!    another process takes a look');
    await this.#second().post(resyncOf(ref));
    this.cluster.settle();
  }

  /** Kills the archive function. A new process takes the next call. */
  crashArchive(): void {
    this.trace('!!    the archive function is killed');
    this.#archivist.kill();
    this.#archivist = this.#newArchivist();
  }

  /** Another process of the archive function makes a whole reconcile of the same Mysql now. */
  async archiveOfTwin(ref: MysqlRef): Promise<void> {
    this.trace('!!    another process archives');
    await this.#newArchivist(false).reconcile(ref);
  }

  // --- running ---------------------------------------------------------------------------------------------------------------------

  /** While `run` runs, the scenario's faults happen, and calls and events are counted. */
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

  /** Posts one event for every Mysql, as the hourly resync does. */
  resync(): void {
    for (const mysql of this.mysqls()) {
      const namespace = textAt(mysql, 'metadata', 'namespace') ?? '';
      const ref = { namespace, name: textAt(mysql, 'metadata', 'name') ?? '' };
      void this.#post(resyncOf(ref));
      void this.#archivist.reconcile(ref);
    }
  }

  /** One run of the real resync, which posts events only for Mysqls that may need work. `period`: minutes between two runs. */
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

  /** Posts all events of the workload again, all at the same moment. */
  async replay(): Promise<void> {
    const statuses = Promise.all(this.events.map((sent) => this.deliver(sent)));
    await this.run(REPLY_BUDGET * 2);
    await statuses;
  }

  /**
   * Runs until nothing more happens by itself. False: that takes longer than `most` milliseconds. `check` is called each time before the clock
   * moves.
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

  // -----------------------------------------------------------------------------------------------------------------------------------

  /** The agents of a saved world are new. The functions know all that they have to tell at their start, so no event is sent. */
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
      // modelled ports fail only as the tasks expect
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

  /** Moves the clock until something happens, past ticks that do nothing. Undefined then; true: nothing will; false: not before `end`. */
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

  /** Lets everything happen that can happen now. Nothing waits for I/O here, so a turn of the event loop without news is the end. */
  async #drain(): Promise<void> {
    for (let seen = -1; seen !== this.#stirred; ) {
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
        // an upload may fail before its turn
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

/** The Mysql that an event is about. */
export function concerned({ headers }: Sent): string {
  const subject = headers['ce-subject'];
  if (subject) return subject;
  const name = headers['Ce-Name'] ?? '';
  const cluster = headers['Ce-Kind'] === 'Pod' ? parsePodName(name)?.cluster : name;
  return `${headers['Ce-Namespace']}/${cluster}`;
}
