/**
 * The fake Job controller. It creates pods, counts their results, and marks a Job as complete or failed. It
 * supports neither indexed nor suspended Jobs, and of podFailurePolicy only Ignore with onPodConditions. It
 * is level-triggered: after each change, it compares the live objects with the spec.
 */
import type { Api } from '../api/api-verbs.ts';
import { at, type JsonObject, metadataOf, same, textAt } from '../api/json-helpers.ts';
import type { Kind } from '../api/kinds.ts';
import { isTerminating, nameOf, namespaceOf, textsAt, uidOf } from '../api/object-accessors.ts';
import { quotaExceeded } from './check-pod-quota.ts';
import {
  deadlineOf,
  isIgnored,
  isTracked,
  outcomeOf,
  remainingCompletions,
  statusesOf,
  type Tally,
  TRACKING_FINALIZER,
  tallyOf,
  terminalConditionOf,
} from './job-status.ts';
import { controllerOf, fromTemplate } from './owner-references.ts';
import { recordEvent } from './record-event.ts';
import { WorkQueue } from './work-queue.ts';

const MANAGER = { manager: 'kube-controller-manager' };
/** The delay between a Job's first failed pod and its replacement. It doubles with each further failure. */
const INITIAL_BACKOFF_MS = 10_000;
const MAX_BACKOFF_MS = 600_000;

export class JobController {
  readonly #api: Api;
  readonly #clock: () => Date;
  readonly #work = new WorkQueue((key) => this.#sync(key));
  readonly #kinds: { readonly job: Kind; readonly pod: Kind };
  /** The end and length of each Job's current backoff after failed pods, by the Job's UID. */
  readonly #backoffs = new Map<string, { readonly until: number; readonly length: number }>();

  constructor(api: Api, clock: () => Date) {
    this.#api = api;
    this.#clock = clock;
    this.#kinds = { job: api.kindOf('batch/v1', 'Job'), pod: api.kindOf('v1', 'Pod') };
    api.onChange(({ stored: { resource, namespace, name, object } }) => {
      if (resource === 'jobs.batch') this.#work.add(`${namespace}/${name}`);
      const job = resource === 'pods.' ? jobOf(object) : undefined;
      if (job) this.#work.add(`${namespace}/${job}`);
    });
    for (const job of api.list(this.#kinds.job)) this.#work.add(`${namespaceOf(job)}/${nameOf(job)}`);
  }

  /** The time at which the next backoff, deadline or TTL of any Job expires. */
  get nextDue(): number | undefined {
    return this.#work.nextDue;
  }

  /** Syncs the Jobs that have changed or are due. Returns true if there were any. */
  step(): boolean {
    return this.#work.drain(this.#clock().getTime());
  }

  #sync(key: string): void {
    const [namespace = '', name = ''] = key.split('/');
    const job = this.#api.find(this.#kinds.job, namespace, name);
    const isLive = job !== undefined && !isTerminating(job);
    const pods = this.#api.list(this.#kinds.pod, namespace).filter((pod) => jobOf(pod) === name);
    const own = pods.filter((pod) => isLive && controllerOf(pod)?.uid === uidOf(job));
    // The pods of a deleted Job will never be counted, so remove their tracking finalizer.
    for (const pod of pods) if (!own.includes(pod)) this.#release(pod);
    if (!isLive) return;
    if (terminalConditionOf(job)) this.#expire(key, job);
    else this.#track(key, job, own);
  }

  #track(key: string, job: JsonObject, pods: readonly JsonObject[]): void {
    const now = this.#clock();
    const all = tallyOf(pods);
    const ignored = all.failed.filter((pod) => isIgnored(job, pod));
    for (const pod of ignored) this.#release(pod);
    const found = { ...all, failed: all.failed.filter((pod) => !ignored.includes(pod)) };
    const outcome = outcomeOf(job, found, now);
    const tally = outcome ? this.#endAll(found) : this.#createMissingPods(key, job, found);
    const [noted, counted] = statusesOf(job, tally, outcome, now);
    const ended = [...tally.succeeded, ...tally.failed];
    if (ended.length > 0) this.#writeStatus(job, noted);
    for (const pod of ended) this.#release(pod);
    this.#writeStatus(job, counted);
    if (outcome?.type !== 'FailureTarget' || terminalConditionOf({ status: counted }) === undefined) return;
    const event = {
      component: 'job-controller',
      reason: `${outcome.reason}`,
      message: `${outcome.message}`,
    };
    recordEvent(this.#api, job, { ...MANAGER, ...event }, now);
  }

  /** Deletes the active pods of a Job whose outcome is decided, and counts them as failed. */
  #endAll({ active, terminating, succeeded, failed }: Tally): Tally {
    for (const pod of active) this.#api.delete(this.#kinds.pod, namespaceOf(pod), nameOf(pod));
    return {
      active: [],
      terminating: [...terminating, ...active],
      succeeded,
      failed: [...failed, ...active],
    };
  }

  /** Creates a Job's missing pods, unless it is backing off after a failure or a quota forbids them. */
  #createMissingPods(key: string, job: JsonObject, tally: Tally): Tally {
    const now = this.#clock();
    const resume = this.#resumeAfter(tally, uidOf(job));
    const missing =
      Math.min(Number(at(job, 'spec', 'parallelism')), remainingCompletions(job, tally)) -
      tally.active.length;
    const waits = missing > 0 && resume > now.getTime();
    const due = Math.min(deadlineOf(job, now), waits ? resume : Number.POSITIVE_INFINITY);
    if (due < Number.POSITIVE_INFINITY) this.#work.addAt(key, due);
    const refusal = missing > 0 && !waits && quotaExceeded(this.#api, namespaceOf(job), `${nameOf(job)}-`);
    if (refusal) {
      const event = {
        component: 'job-controller',
        reason: 'FailedCreate',
        message: `Error creating: ${refusal}`,
      };
      recordEvent(this.#api, job, { ...MANAGER, ...event }, now);
      this.#work.addAt(key, now.getTime() + INITIAL_BACKOFF_MS);
      return tally;
    }
    const made = Array.from({ length: waits ? 0 : Math.max(0, missing) }, () => this.#createPod(job));
    return { ...tally, active: [...tally.active, ...made] };
  }

  /**
   * Updates a Job's backoff, and returns when its next pod may be created, in milliseconds since the epoch.
   */
  #resumeAfter({ succeeded, failed }: Tally, uid: string): number {
    const before = this.#backoffs.get(uid);
    if (succeeded.length > 0) this.#backoffs.delete(uid);
    else if (failed.length > 0) {
      const length = before ? Math.min(before.length * 2, MAX_BACKOFF_MS) : INITIAL_BACKOFF_MS;
      this.#backoffs.set(uid, { length, until: this.#clock().getTime() + length });
    }
    return this.#backoffs.get(uid)?.until ?? 0;
  }

  #createPod(job: JsonObject): JsonObject {
    const metadata = { generateName: `${nameOf(job)}-`, finalizers: [TRACKING_FINALIZER] };
    const pod = fromTemplate(at(job, 'spec', 'template'), job, metadata);
    return this.#api.create(this.#kinds.pod, namespaceOf(job), pod, MANAGER);
  }

  #release({ metadata }: JsonObject): void {
    const namespace = textAt(metadata, 'namespace') ?? '';
    const name = textAt(metadata, 'name') ?? '';
    const pod = this.#api.find(this.#kinds.pod, namespace, name);
    if (!pod || !isTracked(pod)) return;
    const finalizers = textsAt(pod, 'metadata', 'finalizers').filter((one) => one !== TRACKING_FINALIZER);
    const released = { ...pod, metadata: { ...metadataOf(pod), finalizers } };
    this.#api.update(this.#kinds.pod, namespace, name, released, MANAGER);
  }

  #writeStatus(job: JsonObject, status: JsonObject): void {
    const live = this.#api.get(this.#kinds.job, namespaceOf(job), nameOf(job));
    if (same(live.status, status)) return;
    const options = { ...MANAGER, subresource: 'status' } as const;
    this.#api.update(this.#kinds.job, namespaceOf(job), nameOf(job), { ...live, status }, options);
  }

  /** Deletes a finished Job and its pods once ttlSecondsAfterFinished has passed. */
  #expire(key: string, job: JsonObject): void {
    this.#backoffs.delete(uidOf(job));
    const seconds = at(job, 'spec', 'ttlSecondsAfterFinished');
    if (seconds === undefined) return;
    const due =
      Date.parse(textAt(terminalConditionOf(job), 'lastTransitionTime') ?? '') + Number(seconds) * 1_000;
    if (due > this.#clock().getTime()) this.#work.addAt(key, due);
    else this.#api.delete(this.#kinds.job, namespaceOf(job), nameOf(job), { propagation: 'Foreground' });
  }
}

/**
 * Returns the name of the Job that created the pod. It is read from a label, which remains after the Job is
 * deleted.
 */
const jobOf = (pod: JsonObject): string | undefined =>
  isTracked(pod) || controllerOf(pod)?.kind === 'Job'
    ? textAt(pod, 'metadata', 'labels', 'batch.kubernetes.io/job-name')
    : undefined;
