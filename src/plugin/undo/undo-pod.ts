/**
 * Follows one pod of an undo's Job, and runs the commands that answer its plan and fetch its conflicts. The
 * log is polled, because `kubectl logs --follow` can end early without an error.
 */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { UndoAnswer } from '../../api/undo.ts';
import { JOB_SERVER_CONTAINER } from '../../controller/desired/job-step-types.ts';
import { CommandError, Forbidden, type Kubectl, Missing } from '../client/kubectl.ts';
import { JOB_WAIT_SECONDS, waitFor } from '../client/poll-until-done.ts';
import { printable } from '../client/printable.ts';
import { withProgress } from '../client/progress.ts';
import { hasStarted, podFailureOf, stateOf } from '../job/wait-for-pod.ts';
import { CONTAINER } from './build-job.ts';
import { hasEnded, parseLog, type UndoLog } from './parse-job-log.ts';

/** The pod was evicted or deleted. After an eviction, its Job creates another one, which starts over. */
export class PodLost extends Error {}

export const isLost = ({ metadata, status }: Pod): boolean =>
  Boolean(metadata?.deletionTimestamp) ||
  (status?.conditions ?? []).some((one) => one.type === 'DisruptionTarget' && one.status === 'True');

const UNDO_PROGRAM = ['node', '/app/backup.cjs'];
const TIMEOUT_MS = 60_000;
/** How long an answer is repeated while the API server or the kubelet fails. */
const ANSWER_SECONDS = 120;
/** The number of lines that a poll reads. The whole log is read if one of them is more than progress. */
const TAIL_LINES = 20;

export class UndoPod {
  /** What the log has shown so far. */
  log: UndoLog = {};
  readonly #kubectl: Kubectl;
  readonly #name: string;
  #hasReadAll = false;
  #hasSentAnswer = false;

  constructor(kubectl: Kubectl, name: string) {
    this.#kubectl = kubectl;
    this.#name = name;
  }

  /** True if the pod has, or may have, an answer to its plan. */
  get isAnswered(): boolean {
    return this.#hasSentAnswer || this.log.isAnswered === true || this.log.result !== undefined;
  }

  /** The command with which the user can print the conflicts while this pod runs. */
  get conflictsCommand(): string {
    const exec = this.#kubectl.typed(`kubectl exec ${this.#name} -c ${CONTAINER}`);
    return `${exec} -- ${UNDO_PROGRAM.join(' ')} undo-conflicts`;
  }

  /** Updates `log`, and resolves with it. Throws PodLost. */
  async read(): Promise<UndoLog> {
    try {
      const log = await this.#logOf(await this.#pod());
      // Look at the pod again, because an eviction can end the private server first, and so cause an error.
      this.log = log.failure ? withServerFailure(log, await this.#pod()) : log;
      return this.log;
    } catch (cause) {
      throw cause instanceof Missing ? new PodLost(cause.message, { cause }) : cause;
    }
  }

  /** Shows the progress until `isDone` holds or the program has ended. Throws PodLost. */
  watch(signal: AbortSignal, isDone: (log: UndoLog) => boolean = () => false): Promise<UndoLog> {
    return withProgress(
      () => printable(this.log.progress ?? 'starting'),
      () =>
        waitFor({
          read: () => this.read(),
          isDone: (log) => (hasEnded(log) || isDone(log) ? log : undefined),
          seconds: JOB_WAIT_SECONDS,
          signal,
        }),
    );
  }

  /** Sends the answer, unless the plan needs none any more. Throws PodLost. */
  async answer(answer: UndoAnswer, signal: AbortSignal): Promise<void> {
    const command = [...UNDO_PROGRAM, 'undo-answer', JSON.stringify(answer)];
    const send = async (): Promise<true> => {
      const log = await this.read();
      if (hasEnded(log) || log.isAnswered) return true;
      signal.throwIfAborted();
      // A request that fails may still have arrived, unless it was refused.
      const hadSent = this.#hasSentAnswer;
      this.#hasSentAnswer = true;
      await this.#kubectl
        .text(['exec', this.#name, '-c', CONTAINER, '--', ...command], { deadline: TIMEOUT_MS })
        .catch((cause: unknown) => {
          if (cause instanceof Forbidden) this.#hasSentAnswer = hadSent;
          throw cause instanceof Missing ? new PodLost(cause.message, { cause }) : cause;
        });
      return true;
    };
    await waitFor({ read: send, isDone: () => true, seconds: ANSWER_SECONDS, signal });
  }

  /** Yields the conflicting rows as JSON lines, in pieces of any length that are safe for a terminal. */
  async *conflicts(): AsyncIterable<string> {
    const run = this.#kubectl.exec(this.#name, [...UNDO_PROGRAM, 'undo-conflicts'], CONTAINER);
    try {
      for await (const text of run.stdout.setEncoding('utf8'))
        yield (text as string).split('\n').map(printable).join('\n');
      const error = await run.ended;
      if (error) throw new CommandError(`the conflicts could not be fetched: ${error.message}`);
    } finally {
      await run.stop();
    }
  }

  async #pod(): Promise<Pod> {
    const pod = await this.#kubectl.json<Pod>('get', 'pod', this.#name);
    if (isLost(pod)) throw new PodLost();
    return pod;
  }

  async #logOf(pod: Pod): Promise<UndoLog> {
    const why = podFailureOf(pod, CONTAINER);
    if (why) return { ...this.log, failure: { error: `its pod has failed: ${printable(why)}` } };
    if (!hasStarted(pod)) return this.log;
    const { terminated } = stateOf(pod, CONTAINER);
    const logs = (...options: readonly string[]): Promise<string> =>
      this.#kubectl.text(['logs', this.#name, `--container=${CONTAINER}`, ...options], {
        deadline: TIMEOUT_MS,
      });
    // After a plan without an answer, only the whole log tells whether one has come.
    const awaitsAnswer = this.log.plan && !this.log.isAnswered;
    if (this.#hasReadAll && !terminated && !awaitsAnswer) {
      const tail = (await logs(`--tail=${TAIL_LINES}`)).trim();
      if (tail.split('\n').every((line) => line.startsWith('{"progress":')))
        return { ...this.log, progress: parseLog(tail).progress ?? '' };
    }
    const log = parseLog(await logs(), terminated);
    this.#hasReadAll = true;
    return log;
  }
}

/** Adds a cause that the program cannot know: that its private server was killed for lack of memory. */
function withServerFailure(log: UndoLog, pod: Pod): UndoLog {
  if (!log.failure || stateOf(pod, JOB_SERVER_CONTAINER).terminated?.reason !== 'OOMKilled') return log;
  const error = `${log.failure.error}\nIts private server ran out of memory. Raise spec.jobPodTemplate.resources`;
  return { ...log, failure: { ...log.failure, error } };
}
