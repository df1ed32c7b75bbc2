/**
 * Simulates the pods of backup, verification and restore Jobs. A pod's containers run in sequence, on the
 * virtual clock of the simulated servers.
 */

import { LABEL } from '../../../api/object-names-labels-and-ports.ts';
import { failureOf, formatTerminationMessage } from '../../../backup/job/format-termination-message.ts';
import type { FailureReason, TerminationMessage } from '../../../backup/status/termination-message.ts';
import { Retryable } from '../../../errors.ts';
import { messageOf } from '../../../util/error-message.ts';
import {
  type ContainerExit,
  type Environments,
  type JsonObject,
  nameOf,
  namespaceOf,
  objectsAt,
  type RunningContainers,
  type Runtime,
  textAt,
  textsAt,
  uidOf,
} from '../kubernetes/index.ts';
import type { GroupModel } from '../mysql/index.ts';
import type { Buckets } from './buckets.ts';
import { STEPS, type Step, type VolumeContents } from './job-container-steps.ts';

const FAILURES: Readonly<Record<string, FailureReason>> = {
  backup: 'BackupFailed',
  verify: 'VerifyFailed',
  restore: 'RestoreFailed',
};

export interface JobsOptions {
  readonly model: GroupModel;
  readonly buckets: Buckets;
  /** The factor by which the Jobs run faster than real ones, like `ModelOptions.speed` for the servers. */
  readonly speed?: number;
}

export class JobPodRuntime implements Runtime {
  readonly #options: JobsOptions;
  /** The Job pods by IP address. An entry stays until its pod is deleted. */
  readonly #runs = new Map<string, JobPod>();
  /**
   * The contents of each Job's volume, by the UID of its claim. They outlive a pod, so the Job's next pod
   * finds them.
   */
  readonly #volumeContents = new Map<string, VolumeContents>();
  /** The asynchronous work that containers have in progress. */
  readonly #inProgress = new Set<Promise<void>>();
  #changed = (_namespace: string, _pod: string) => {};

  constructor(options: JobsOptions) {
    this.#options = options;
  }

  start(
    pod: JsonObject,
    address: string,
    [volume = '']: readonly string[],
    environments: Environments,
  ): RunningContainers | undefined {
    const labels = (label: string) => textAt(pod, 'metadata', 'labels', label);
    const kind = labels(LABEL.job);
    const cluster = labels(LABEL.jobOf);
    if (!kind || !cluster) return undefined;
    const left = this.#volumeContents.get(volume) ?? {};
    this.#volumeContents.set(volume, left);
    const run = new JobPod({
      ...this.#options,
      pod,
      environments,
      volume,
      left,
      cluster: { namespace: namespaceOf(pod), name: cluster },
      failure: FAILURES[kind] ?? 'BackupFailed',
      changed: () => this.#changed(namespaceOf(pod), nameOf(pod)),
      begun: (work) => {
        const ended = work.finally(() => this.#inProgress.delete(ended));
        this.#inProgress.add(ended);
      },
      gone: () => void this.#runs.delete(address),
    });
    this.#runs.set(address, run);
    return run;
  }

  /**
   * Returns the percentage of a backup that the pod at this address has downloaded, which a real pod serves
   * over HTTP. Returns undefined if the pod is not downloading.
   */
  percentAt(address: string): number | undefined {
    return this.#runs.get(address)?.percent;
  }

  /** Returns a container's log for `kubectl logs`, or '' if the pod is not a simulated Job pod. */
  logOf(namespace: string, pod: string, container: string): string {
    const run = [...this.#runs.values()].find((one) => one.isOf(namespace, pod));
    return run?.logs[container] ?? '';
  }

  /**
   * Waits until no container has asynchronous work in progress, and returns true if there was any. Such work
   * takes real time but no virtual time.
   */
  async rested(): Promise<boolean> {
    const wasBusy = this.#inProgress.size > 0;
    while (this.#inProgress.size > 0) await Promise.all(this.#inProgress);
    return wasBusy;
  }

  removeVolume(uid: string): void {
    this.#volumeContents.delete(uid);
  }

  onChange(changed: (namespace: string, pod: string) => void): void {
    this.#changed = changed;
  }
}

interface JobPodOptions extends JobsOptions {
  readonly pod: JsonObject;
  readonly environments: Environments;
  readonly volume: string;
  readonly left: VolumeContents;
  readonly cluster: { readonly namespace: string; readonly name: string };
  readonly failure: FailureReason;
  readonly changed: () => void;
  readonly begun: (work: Promise<void>) => void;
  readonly gone: () => void;
}

/** The delay before a container retries a step that threw Retryable. */
const RETRY_DELAY_MS = 1_000;

class JobPod implements RunningContainers {
  readonly ready = true;
  readonly ended: ContainerExit[] = [];
  /** The log text of each container, by its name. */
  readonly logs: Record<string, string> = {};
  readonly #options: JobPodOptions;
  #begun = 0;
  /** The step that the current container is running. */
  #step: Step | undefined;
  #cancelTimer: (() => void) | undefined;
  #isOver = false;

  constructor(options: JobPodOptions) {
    this.#options = options;
    this.#begin();
  }

  get percent(): number | undefined {
    const step = this.#step;
    // Only the last step of `fetch` downloads. The step before it checks that the backup exists.
    if (this.#current?.name !== 'fetch' || !step || step.next) return undefined;
    return Math.min(
      99,
      Math.floor(((this.#options.model.now - this.#begun) * 100) / this.#scaled(step.durationMs)),
    );
  }

  /**
   * Stops the pod at once, as SIGTERM does. The unfinished step is lost, and the Job's next pod starts from
   * the first container.
   */
  stop(): boolean {
    this.vanish();
    return true;
  }

  vanish(): void {
    this.#isOver = true;
    this.#cancelTimer?.();
    this.#options.gone();
  }

  isOf(namespace: string, name: string): boolean {
    const { pod } = this.#options;
    return namespaceOf(pod) === namespace && nameOf(pod) === name;
  }

  /** The running container and the name of its command, or undefined once the pod has finished. */
  get #current() {
    const { pod } = this.#options;
    const all = [...objectsAt(pod, 'spec', 'initContainers'), ...objectsAt(pod, 'spec', 'containers')];
    const container = all[this.ended.length];
    if (!container || this.#isOver) return undefined;
    // Extract `check` from `node /app/backup.cjs check`, or `clone` from `bash /etc/mysql-operator/clone.sh`.
    const [, name = ''] = /([\w-]+)(?:\.sh|\.cjs)?$/.exec(textsAt(container, 'command').at(-1) ?? '') ?? [];
    return { container, name };
  }

  #serverBeside(container: JsonObject | undefined): JsonObject | undefined {
    const [step, server] = objectsAt(this.#options.pod, 'spec', 'containers');
    return step === container ? server : undefined;
  }

  #scaled(milliseconds: number): number {
    return milliseconds / (this.#options.speed ?? 1);
  }

  #begin(step = STEPS[this.#current?.name ?? '']): void {
    this.#begun = this.#options.model.now;
    this.#step = step;
    if (step) this.#after(step.durationMs, step);
  }

  #after(delay: number, step: Step): void {
    this.#cancelTimer = this.#options.model.after(this.#scaled(delay), () =>
      this.#options.begun(this.#work(step)),
    );
  }

  async #work(step: Step): Promise<void> {
    const { model, buckets, environments, pod, volume, left, cluster, failure } = this.#options;
    const { container, name = '' } = this.#current ?? {};
    const called = textAt(container, 'name') ?? '';
    const env = environments[called] ?? {};
    const say = (text: string) => {
      const time = new Date(model.now).toISOString().replace(/\.\d+/, '');
      this.logs[called] = `${this.logs[called] ?? ''}${time} ${text}\n`;
    };
    const isProgram = textsAt(container, 'command')[0] === 'node';
    const formatOutcome = (outcome: TerminationMessage | undefined) =>
      outcome ? formatTerminationMessage(outcome) : '';
    try {
      const outcome = await step.run({
        model,
        env,
        volume,
        cluster,
        image: textAt(this.#serverBeside(container) ?? container, 'image') ?? '',
        get store() {
          return buckets.open(env);
        },
        nameSuffix: uidOf(pod).replaceAll('-', '').slice(4, 8),
        started: new Date(this.#begun),
        now: new Date(model.now),
        left,
        say,
      });
      if (step.next && !this.#isOver) this.#begin(step.next);
      else this.#end(outcome && 'failed' in outcome ? 1 : 0, formatOutcome(outcome));
    } catch (error) {
      say(messageOf(error));
      const mayRetry = model.now - this.#begun < this.#scaled(step.timeout ?? 0);
      if (error instanceof Retryable && mayRetry) this.#after(RETRY_DELAY_MS, step);
      else
        this.#end(
          1,
          isProgram ? formatOutcome(failureOf(error, failure)) : `${name}.sh: ${messageOf(error)}`,
        );
    }
  }

  #end(exitCode: number, message: string): void {
    if (this.#isOver) return;
    this.ended.push({ exitCode, message, at: this.#options.model.now });
    // The `serve.sh` container only runs a temporary mysqld for the container that has just exited. It is not
    // simulated separately, so record its successful exit now.
    if (this.#current?.name === 'serve')
      this.ended.push({ exitCode: 0, message: '', at: this.#options.model.now });
    if (exitCode === 0) this.#begin();
    else this.#isOver = true;
    this.#options.changed();
  }
}
