/** Leads an undo's Job to its end: shows the plan, obtains the consent, and follows the work. */
import type { UndoPlan } from '../../api/undo.ts';
import { CommandError } from '../client/kubectl.ts';
import type { ConflictsFile } from './conflicts-file.ts';
import type { Consent } from './consent.ts';
import { isSuccess, type Outcome } from './describe-outcome.ts';
import { countConflicts, formatPlan } from './format-plan.ts';
import { hasEnded, type UndoLog } from './parse-job-log.ts';
import type { UndoJob } from './undo-job.ts';
import { PodLost, type UndoPod } from './undo-pod.ts';

export interface UndoRunOptions {
  readonly job: UndoJob;
  readonly consent: Consent;
  readonly conflicts: ConflictsFile | undefined;
  readonly isDryRun: boolean;
  /** Prints the plan where the user expects the command's output. */
  readonly show: (lines: readonly string[]) => void;
  readonly signal: AbortSignal;
}

type End = Omit<Outcome, 'plan' | 'committed' | 'wasAnswered'> & { readonly committed?: string | undefined };

export class UndoRun {
  readonly #options: UndoRunOptions;
  #pod: UndoPod | undefined;
  #plan: UndoPlan | undefined;
  /** True if a pod that is lost by now had an answer. */
  #hasLostAnswer = false;

  constructor(options: UndoRunOptions) {
    this.#options = options;
  }

  /** Resolves with the outcome, and with whether the Job was left running. */
  async run(): Promise<{ readonly found: Outcome; readonly isJobRunning: boolean }> {
    const { job, signal } = this.#options;
    const end = await this.#follow().catch((error: unknown): End => {
      if (signal.aborted) return { outcome: 'Interrupted' };
      if (error instanceof CommandError) return { outcome: 'Failed', error: error.message };
      throw error;
    });
    const wasAnswered = this.#hasLostAnswer || this.#pod?.isAnswered === true;
    const committed = end.committed || this.#plan?.committed || '';
    const found = await this.#withConflicts({ ...end, plan: this.#plan, committed, wasAnswered });
    return { found, isJobRunning: this.#mustStay(found) || (await job.release()) };
  }

  #mustStay({ outcome, wasAnswered, result, error }: Outcome): boolean {
    // The skipped rows can be fetched only from this pod, since a new one would find the undo complete.
    if (result) return error !== undefined;
    const pod = this.#pod;
    if (pod && hasEnded(pod.log)) return false;
    return pod?.isAnswered === true || (outcome === 'Interrupted' && wasAnswered === true);
  }

  async #follow(): Promise<End> {
    const { job, signal } = this.#options;
    console.error(
      (await job.start(signal))
        ? `The Job ${job.name} is already running this undo.`
        : `The Job ${job.name} restores the data from before the mistake, and makes a plan. Ctrl-C stops it.`,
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
        console.error('The pod of the undo was evicted or deleted. A new one has to restore the data again.');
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
