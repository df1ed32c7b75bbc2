/**
 * The contract between the kubelet and the runtime that runs the containers: a model in memory, or real processes. The kubelet does all
 * that Kubernetes does around them: volumes, mounts, addresses, images, conditions. The runtime only starts and ends them.
 */
import type { JsonObject } from '../api/json.ts';
import type { Environments } from './environment.ts';
import type { MountedFiles } from './mounts.ts';

export interface Runtime {
  /**
   * Starts the containers of a pod that has its node, its volumes and its images. `volumes` are the uids of its claims, in the order of the
   * pod's volumes. `environments` are the variables of each container. The same uid always means the same data, also for a later pod. `files` tells what
   * its ConfigMaps and Secrets hold now. Undefined: the runtime has nothing to run for this pod. Then the pod is ready at once, or has succeeded at once
   * when its containers are to end.
   */
  start(
    pod: JsonObject,
    address: string,
    volumes: readonly string[],
    environments: Environments,
    files: () => MountedFiles,
  ): Running | undefined;
  /** The claim was deleted: no later pod gets its data. A pod that still runs on the volume keeps the data until it ends. */
  removeVolume(uid: string): void;
  /** The runtime calls `changed` whenever `ready` or the answer of `stop` may have changed. Needless calls do no harm. */
  onChange(changed: (namespace: string, pod: string) => void): void;
}

/** How a container has ended. */
export interface Ended {
  readonly exitCode: number;
  /** What it left in its termination log. */
  readonly message: string;
  /** Milliseconds since the epoch. */
  readonly at: number;
}

/** A container beside the first one. */
export interface SidecarState {
  readonly isRunning: boolean;
  readonly restarts: number;
  /** What it said when it last ended by itself. */
  readonly failure?: string | undefined;
}

/** The containers of one pod. */
export interface Running {
  /** Whether the first one serves. The pod is Ready when the others run, too. */
  readonly ready: boolean;
  /** What the first one says when it ends, if it ends each time it is started. Undefined for all others. */
  readonly failure?: string | undefined;
  /**
   * For containers that do their work and end: how those have ended that have, in the order in which they run. Undefined: they run until
   * somebody stops them.
   */
  readonly ended?: readonly Ended[] | undefined;
  /**
   * This container is to run from this image, and from no other; without one it is to end. The kubelet says so again after each change.
   * Undefined: the runtime has nothing to run for it, and it counts as running.
   */
  runSidecar?(name: string, image: string | undefined): SidecarState | undefined;
  /** Their ConfigMaps and Secrets may hold something else now. */
  refresh?(): void;
  /** Asks them to end, as SIGTERM does. True: they have ended. Otherwise the kubelet asks again after each change. */
  stop(): boolean;
  /** The pod is gone already: it was deleted by force, or its node died. They end at once and can tell nobody. */
  vanish(): void;
}
