/**
 * The fake CronJob controller, which starts Jobs on schedule and removes old ones. It is level-triggered,
 * like the real controller.
 */
import type { Api } from '../api/api-verbs.ts';
import { scheduleOf } from '../api/cron-schedule.ts';
import { at, isObject, type JsonObject, same, textAt } from '../api/json-helpers.ts';
import type { Kind } from '../api/kinds.ts';
import { isTerminating, nameOf, namespaceOf, objectsAt, timestamp, uidOf } from '../api/object-accessors.ts';
import { terminalConditionOf } from './job-status.ts';
import { controllerOf, fromTemplate, referenceToOwner } from './owner-references.ts';
import { recordEvent } from './record-event.ts';
import { WorkQueue } from './work-queue.ts';

const MANAGER = { manager: 'kube-controller-manager' };

interface Start {
  /** The scheduled time of the Job that was started, or undefined if none was. */
  readonly started?: Date;
  readonly active: readonly JsonObject[];
}

export class CronJobController {
  readonly #api: Api;
  readonly #clock: () => Date;
  readonly #work = new WorkQueue((key) => this.#sync(key));
  readonly #kinds: { readonly cronJob: Kind; readonly job: Kind };

  constructor(api: Api, clock: () => Date) {
    this.#api = api;
    this.#clock = clock;
    this.#kinds = { cronJob: api.kindOf('batch/v1', 'CronJob'), job: api.kindOf('batch/v1', 'Job') };
    api.onChange(({ stored: { resource, namespace, name, object } }) => {
      if (resource === 'cronjobs.batch') this.#work.add(`${namespace}/${name}`);
      const owner = resource === 'jobs.batch' ? controllerOf(object) : undefined;
      if (owner?.kind === 'CronJob') this.#work.add(`${namespace}/${textAt(owner, 'name') ?? ''}`);
    });
    for (const one of api.list(this.#kinds.cronJob)) this.#work.add(`${namespaceOf(one)}/${nameOf(one)}`);
  }

  /** The next scheduled time of any CronJob, in milliseconds since the epoch. */
  get nextDue(): number | undefined {
    return this.#work.nextDue;
  }

  /** Syncs the CronJobs that have changed or are due. Returns true if there were any. */
  step(): boolean {
    return this.#work.drain(this.#clock().getTime());
  }

  #sync(key: string): void {
    const [namespace = '', name = ''] = key.split('/');
    const cronJob = this.#api.find(this.#kinds.cronJob, namespace, name);
    if (!cronJob || isTerminating(cronJob)) return;
    const jobs = this.#api
      .list(this.#kinds.job, namespace)
      .filter((job) => controllerOf(job)?.uid === uidOf(cronJob));
    this.#removeOld(cronJob, jobs, 'Complete', 'successfulJobsHistoryLimit');
    this.#removeOld(cronJob, jobs, 'Failed', 'failedJobsHistoryLimit');
    const { active: _, ...before } = isObject(cronJob.status) ? cronJob.status : {};
    const successes = jobs.map((job) => textAt(job, 'status', 'completionTime') ?? '');
    const lastSuccess = [textAt(before, 'lastSuccessfulTime') ?? '', ...successes].sort().at(-1);
    const running = new Set(jobs.filter((job) => !terminalConditionOf(job)).map(uidOf));
    const known = objectsAt(cronJob, 'status', 'active').filter((one) =>
      running.has(textAt(one, 'uid') ?? ''),
    );
    const { started, active } = this.#startIfDue(key, cronJob, known);
    this.#writeStatus(cronJob, {
      ...before,
      ...(active.length > 0 ? { active: [...active] } : {}),
      ...(started ? { lastScheduleTime: timestamp(started) } : {}),
      ...(lastSuccess ? { lastSuccessfulTime: lastSuccess } : {}),
    });
  }

  /**
   * Starts a Job if one is due and the concurrency policy allows it. `active` lists the running Jobs that the
   * schedule started, without those that were created manually from the CronJob.
   */
  #startIfDue(key: string, cronJob: JsonObject, active: readonly JsonObject[]): Start {
    const now = this.#clock();
    if (at(cronJob, 'spec', 'suspend') === true) return { active };
    const schedule = scheduleOf(
      textAt(cronJob, 'spec', 'schedule') ?? '',
      textAt(cronJob, 'spec', 'timeZone'),
    );
    const next = schedule.nextRun(now);
    if (next) this.#work.addAt(key, next.getTime());
    // Find the latest scheduled time up to now; any missed before it are skipped. The search excludes its
    // starting time, so add a millisecond to include a run that is due right now.
    const [due] = schedule.previousRuns(1, new Date(now.getTime() + 1));
    if (!due || !isWanted(cronJob, due, now)) return { active };
    const policy = textAt(cronJob, 'spec', 'concurrencyPolicy');
    if (policy === 'Forbid' && active.length > 0) {
      const message = 'Not starting job because prior execution is running and concurrency policy is Forbid';
      const event = { component: 'cronjob-controller', reason: 'JobAlreadyActive', message } as const;
      recordEvent(this.#api, cronJob, { ...MANAGER, ...event, type: 'Normal' }, now);
      return { active };
    }
    if (policy === 'Replace')
      for (const one of active) this.#deleteJob(namespaceOf(cronJob), textAt(one, 'name') ?? '');
    const job = this.#start(cronJob, due);
    const listed = { ...referenceToOwner(job), namespace: namespaceOf(job) };
    return { started: due, active: [...(policy === 'Replace' ? [] : active), listed] };
  }

  /**
   * Creates the Job for a scheduled time. Its name contains that minute, so it is not created twice even if
   * the CronJob's status was lost.
   */
  #start(cronJob: JsonObject, due: Date): JsonObject {
    const namespace = namespaceOf(cronJob);
    const name = `${nameOf(cronJob)}-${due.getTime() / 60_000}`;
    const template = at(cronJob, 'spec', 'jobTemplate');
    const theirs = at(template, 'metadata', 'annotations');
    const scheduled = { 'batch.kubernetes.io/cronjob-scheduled-timestamp': timestamp(due) };
    const annotations = { ...(isObject(theirs) ? theirs : {}), ...scheduled };
    const job = fromTemplate(template, cronJob, { name, annotations });
    return (
      this.#api.find(this.#kinds.job, namespace, name) ??
      this.#api.create(this.#kinds.job, namespace, job, MANAGER)
    );
  }

  #removeOld(
    cronJob: JsonObject,
    jobs: readonly JsonObject[],
    end: 'Complete' | 'Failed',
    limit: string,
  ): void {
    const startOf = (job: JsonObject) => `${textAt(job, 'status', 'startTime')} ${nameOf(job)}`;
    const ended = jobs
      .filter((job) => terminalConditionOf(job)?.type === end)
      .sort((a, b) => (startOf(a) < startOf(b) ? -1 : 1));
    const excess = ended.length - Number(at(cronJob, 'spec', limit));
    for (const job of ended.slice(0, Math.max(0, excess))) this.#deleteJob(namespaceOf(job), nameOf(job));
  }

  #deleteJob(namespace: string, name: string): void {
    this.#api.delete(this.#kinds.job, namespace, name, { propagation: 'Background' });
  }

  #writeStatus(cronJob: JsonObject, status: JsonObject): void {
    if (same(cronJob.status, status)) return;
    const options = { ...MANAGER, subresource: 'status' } as const;
    this.#api.update(
      this.#kinds.cronJob,
      namespaceOf(cronJob),
      nameOf(cronJob),
      { ...cronJob, status },
      options,
    );
  }
}

/** True if no Job has been started for this scheduled time, and startingDeadlineSeconds has not passed. */
function isWanted(cronJob: JsonObject, due: Date, now: Date): boolean {
  const since =
    textAt(cronJob, 'status', 'lastScheduleTime') ?? textAt(cronJob, 'metadata', 'creationTimestamp') ?? '';
  const timeout = Number(at(cronJob, 'spec', 'startingDeadlineSeconds') ?? Number.POSITIVE_INFINITY);
  return due.getTime() > Date.parse(since) && now.getTime() - due.getTime() <= timeout * 1_000;
}
