/** Leads an undo's Job to its end: shows the plan, obtains the consent, and follows the work. */
import type { UndoPlan } from '../../api/undo.ts';
import { CommandError } from '../client/kubectl.ts';
import type { JobWork } from './build-job.ts';
import type { ConflictsFile } from './conflicts-file.ts';
import type { Consent } from './consent.ts';
import { isSuccess, type Outcome } from './describe-outcome.ts';
import { countConflicts, formatPlan } from './format-plan.ts';
import { hasEnded, type UndoLog } from './parse-job-log.ts';
import type { UndoJob } from './undo-job.ts';
import { PodLost, type UndoPod } from './undo-pod.ts';

export interface UndoRunOptions {
  /** Returns the Job for some work, which has not been created yet. Throws CommandError. */
  readonly jobFor: (work: JobWork, signal: AbortSignal) => Promise<UndoJob>;
  /** The work of the first Job. */
  readonly work: JobWork;
  readonly consent: Consent;
  readonly conflicts: ConflictsFile | undefined;
  readonly isDryRun: boolean;
  /** Prints the plan where the user expects the command's output. */
  readonly show: (lines: readonly string[]) => void;
  readonly signal: AbortSignal;
}

type End = Omit<Outcome, 'plan' | 'committed' | 'wasAnswered'> & { readonly committed?: string | undefined };

/** A Job can ask for a larger volume twice, if the log is compressed, and then for a restore. */
const MAX_JOBS = 4;

export class UndoRun {
  readonly #options: UndoRunOptions;
  #job: UndoJob | undefined;
  #pod: UndoPod | undefined;
  #plan: UndoPlan | undefined;
  /** True if a pod that is lost by now had an answer. */
  #hasLostAnswer = false;

  constructor(options: UndoRunOptions) {
    this.#options = options;
  }

  /** Resolves with the outcome, and with the name of the Job if that was left running. */
  async run(): Promise<{ readonly found: Outcome; readonly runningJob: string | undefined }> {
    const { signal } = this.#options;
    const end = await this.#followJobs().catch((error: unknown): End => {
      if (signal.aborted) return { outcome: 'Interrupted' };
      if (error instanceof CommandError) return { outcome: 'Failed', error: error.message };
      throw error;
    });
    const wasAnswered = this.#hasLostAnswer || this.#pod?.isAnswered === true;
    const committed = end.committed || this.#plan?.committed || '';
    const found = await this.#withConflicts({ ...end, plan: this.#plan, committed, wasAnswered });
    const stays = this.#mustStay(found) || (await this.#job?.release());
    return { found, runningJob: stays ? this.#job?.name : undefined };
  }

  #mustStay({ outcome, wasAnswered, result, error }: Outcome): boolean {
    // The skipped rows can be fetched only from this pod, since a new one would find the undo complete.
    if (result) return error !== undefined;
    const pod = this.#pod;
    if (pod && hasEnded(pod.log)) return false;
    return pod?.isAnswered === true || (outcome === 'Interrupted' && wasAnswered === true);
  }

  /** Starts another Job for as long as one says that it needs a restore or a larger volume. */
  async #followJobs(): Promise<End> {
    const { jobFor, signal } = this.#options;
    for (let { work } = this.#options, jobs = 1; ; jobs += 1) {
      const job = await jobFor(work, signal);
      this.#job = job;
      const end = await this.#follow(job, work);
      const { error = '', needs } = this.#pod?.log.failure ?? {};
      if (!needs || jobs === MAX_JOBS) return end;
      await job.release();
      [this.#job, this.#pod] = [undefined, undefined];
      work = needs.job === 'restore' ? { job: 'restore', why: error } : needs;
      console.error(
        needs.job === 'restore'
          ? `The undo needs a restore, because ${error}.`
          : `The undo starts again, because ${error}.`,
      );
    }
  }

  async #follow(job: UndoJob, work: JobWork): Promise<End> {
    const { signal } = this.#options;
    const does =
      work.job === 'log'
        ? 'reads the mistake from the binary log'
        : 'restores the data from before the mistake';
    console.error(
      (await job.start(signal))
        ? `The Job ${job.name} is already running this undo.`
        : `The Job ${job.name} ${does}, and makes a plan. Ctrl-C stops it.`,
    );
    for (;;) {
      const pod = await job.pod(signal);
      this.#pod = pod;
      try {
        return await this.#followPod(pod);
      } catch (error) {
        if (!(error instanceof PodLost)) throw error;
        this.#hasLostAnswer ||= pod.isAnswered;
        this.#pod = undefined;
        console.error('The pod of the undo was evicted or deleted. A new one has to make the plan again.');
      }
    }
  }

  async #followPod(pod: UndoPod): Promise<End> {
    const { consent, isDryRun, show, signal } = this.#options;
    const { plan, failure } = await pod.watch(signal, (log) => log.plan !== undefined);
    if (!plan || failure) return endOf(pod.log);
    this.#plan = plan;
    if (!pod.isAnswered) {
      // A user who is asked must see the plan, even if the output is redirected.
      if (consent.willAsk(plan)) await this.#prepareQuestions(pod, plan);
      else show(formatPlan(plan));
      if (isDryRun) return { outcome: 'Planned' };
      if (!(await consent.obtain(plan))) return { outcome: 'Stopped', lacking: consent.lacking(plan) };
      if (!plan.hasWork) return { outcome: 'NothingToDo' };
      await pod.answer(consent.answer, signal);
    }
    if (!hasEnded(pod.log)) console.error('Undoing. The Job now goes on even if you press Ctrl-C.');
    return endOf(await pod.watch(signal));
  }

  /** Shows the plan, and lets the user look at the conflicting rows before choosing to skip them. */
  async #prepareQuestions(pod: UndoPod, plan: UndoPlan): Promise<void> {
    const { conflicts, signal } = this.#options;
    console.error(formatPlan(plan).join('\n'));
    if (countConflicts(plan) === 0) return;
    if (conflicts && !conflicts.isStdout) {
      await conflicts.write(pod.conflicts(), signal);
      console.error(`${conflicts.path} has the keys and the old values of the conflicting rows.`);
    } else console.error(`To see the conflicting rows, run in another terminal:\n  ${pod.conflictsCommand}`);
  }

  /** Saves the newest conflicts. If that fails, the outcome gets the error. */
  async #withConflicts(found: Outcome): Promise<Outcome> {
    const { conflicts, signal } = this.#options;
    const { outcome, plan, result, hasNewConflicts } = found;
    const counted = result ?? plan;
    const areKnown = isSuccess(found) || outcome === 'Planned' || outcome === 'Stopped' || hasNewConflicts;
    if (!conflicts || !this.#pod || !areKnown) return found;
    const hasAny = hasNewConflicts || (counted && countConflicts(counted) > 0);
    try {
      await conflicts.write(hasAny ? this.#pod.conflicts() : [], signal);
      return found;
    } catch (error) {
      if (!signal.aborted && !(error instanceof CommandError)) throw error;
      const why = signal.aborted ? 'the conflicts were not all written' : (error as Error).message;
      return { ...found, error: [found.error, why].filter(Boolean).join('\n'), areConflictsMissing: true };
    }
  }
}

function endOf({ result, failure }: UndoLog): End {
  if (result) return { outcome: 'Undone', result, committed: result.committed };
  const { error = 'its log has no result', committed, hasConflicts } = failure ?? {};
  return { outcome: 'Failed', error, committed, hasNewConflicts: hasConflicts };
}
