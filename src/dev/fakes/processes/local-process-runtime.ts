/**
 * Runs the containers of the operator's pods as local processes, with the commands, variables and files from
 * their manifests. Only container paths, cluster DNS names and the images' programs are replaced with local
 * equivalents.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Environments,
  type ExecRequest,
  type ExecRun,
  type JsonObject,
  type MountedFiles,
  nameOf,
  namespaceOf,
  objectsAt,
  type RunningContainers,
  type Runtime,
  textAt,
  textsAt,
  uidOf,
} from '../kubernetes/index.ts';
import { PortRegistry } from './allocate-tcp-ports.ts';
import { PodProcesses } from './run-pod-locally.ts';
import type { ProcessesOptions } from './runtime-options.ts';

/** The grace period that pods get when the whole runtime shuts down. */
const SHUTDOWN_GRACE_SECONDS = 5;

export class LocalProcessRuntime implements Runtime, AsyncDisposable {
  /** The local ports on which each pod listens. */
  readonly book = new PortRegistry();
  readonly #options: ProcessesOptions;
  /** The pods that have been started and not yet cleaned up. */
  readonly #pods = new Set<PodProcesses>();
  /**
   * The UIDs of claims that were deleted while a pod used them. Their data is removed when that pod stops.
   */
  readonly #deleted = new Set<string>();
  #changed = (_namespace: string, _pod: string) => {};
  #started = 0;

  constructor(options: ProcessesOptions) {
    this.#options = options;
  }

  start(
    pod: JsonObject,
    address: string,
    [claim]: readonly string[],
    environments: Environments,
    files: () => MountedFiles,
  ): RunningContainers | undefined {
    if (!runsOperatorProgram(pod)) return undefined;
    this.#started += 1;
    const volume = claim || uidOf(pod);
    const data = join(this.#options.volumes, volume);
    mkdirSync(data, { recursive: true });
    const earlier = [...this.#pods].filter((one) => one.volume === volume);
    const started = new PodProcesses({
      isFree: Promise.all(earlier.map(({ over }) => over)),
      ...this.#options,
      pod,
      address,
      book: this.book,
      data,
      environments,
      files,
      folder: join(this.#options.folder, `${this.#started}`),
      changed: () => this.#changed(namespaceOf(pod), nameOf(pod)),
      gone: () => {
        this.#pods.delete(started);
        if (this.#deleted.has(volume) || !claim) this.removeVolume(volume);
      },
      volume,
    });
    this.#pods.add(started);
    return started;
  }

  /** Returns a container's log for `kubectl logs`. */
  logOf(namespace: string, pod: string, container: string): string {
    const found = [...this.#pods].findLast((one) => one.isOf(namespace, pod));
    return found?.logOf(container) ?? '';
  }

  /** Starts a command for `kubectl exec`. Returns undefined if the container is not running. */
  exec(request: ExecRequest): ExecRun | undefined {
    return [...this.#pods].findLast((one) => one.isOf(request.namespace, request.pod))?.exec(request);
  }

  removeVolume(uid: string): void {
    const inUse = [...this.#pods].some(({ volume }) => volume === uid);
    if (inUse) this.#deleted.add(uid);
    else rmSync(join(this.#options.volumes, uid), { recursive: true, force: true });
  }

  onChange(changed: (namespace: string, pod: string) => void): void {
    this.#changed = changed;
  }

  /**
   * Stops all pods in parallel, without preStop hooks and with a short grace period, so that the user does
   * not wait long for the program to exit. This is safe because MySQL's data survives a kill.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(
      [...this.#pods].map((pod) => pod.end({ hasHook: false, seconds: SHUTDOWN_GRACE_SECONDS })),
    );
  }
}

/** True if the pod's first container runs one of the operator's scripts or programs. */
const runsOperatorProgram = (pod: JsonObject): boolean => {
  const command = textsAt(objectsAt(pod, 'spec', 'containers')[0], 'command');
  return (
    /^(\/etc\/mysql-operator\/|\/app\/)/.test(
      command.slice(1).find((part) => !part.startsWith('--')) ?? '',
    ) && textAt(pod, 'spec', 'hostNetwork') === undefined
  );
};
