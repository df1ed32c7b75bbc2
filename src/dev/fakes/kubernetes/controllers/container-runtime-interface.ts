/**
 * The interface between the fake kubelet and a container runtime, which is either an in-memory simulation or
 * real processes. The kubelet handles volumes, mounts, addresses, images and conditions. The runtime only
 * starts and stops containers.
 */
import type { JsonObject } from '../api/json-helpers.ts';
import type { MountedFiles } from './mounted-files.ts';
import type { Environments } from './resolve-container-env.ts';

export interface Runtime {
  /**
   * Starts the containers of a scheduled pod whose volumes and images are available.
   *
   * `volumes` holds the UIDs of the pod's claims, in the order of its volumes. The same UID always refers to
   * the same data, also in a later pod. `environments` holds each container's variables, and `files` returns
   * the current contents of the mounted ConfigMaps and Secrets.
   *
   * Returns undefined if the runtime has nothing to run for this pod. The pod is then ready at once, or
   * succeeds at once if it runs to completion.
   */
  start(
    pod: JsonObject,
    address: string,
    volumes: readonly string[],
    environments: Environments,
    files: () => MountedFiles,
  ): RunningContainers | undefined;
  /** Discards the data of a deleted claim. A pod that still uses the volume keeps the data until it stops. */
  removeVolume(uid: string): void;
  /**
   * Registers a callback that the runtime calls whenever a pod's `ready` or the result of its `stop` may have
   * changed. Redundant calls are harmless.
   */
  onChange(changed: (namespace: string, pod: string) => void): void;
}

/** The result of a terminated container. */
export interface ContainerExit {
  readonly exitCode: number;
  /** The container's termination message. */
  readonly message: string;
  /** The time at which the container exited, in milliseconds since the epoch. */
  readonly at: number;
}

/** The state of a sidecar, which here means any container after the pod's first. */
export interface SidecarState {
  readonly isRunning: boolean;
  readonly restarts: number;
  /** The sidecar's termination message from the last time that it exited on its own. */
  readonly failure?: string | undefined;
}

/** The kubelet's handle on the started containers of one pod. */
export interface RunningContainers {
  /** True if the pod's first container is ready. The pod is Ready once its sidecars are running too. */
  readonly ready: boolean;
  /**
   * The termination message of the pod's first container if it is in a crash loop, and otherwise undefined.
   */
  readonly failure?: string | undefined;
  /**
   * The exits of the containers that have finished, in the order in which they run. It is undefined for a
   * long-running pod.
   */
  readonly ended?: readonly ContainerExit[] | undefined;
  /**
   * Makes the named sidecar run from `image`, or stops it if `image` is undefined. The kubelet repeats the
   * call after each change. Returns undefined if the runtime has nothing to run for the sidecar, which then
   * counts as running.
   */
  runSidecar?(name: string, image: string | undefined): SidecarState | undefined;
  /** Tells the runtime that the contents of the pod's mounted volumes may have changed. */
  refresh?(): void;
  /**
   * Requests a graceful stop, as SIGTERM does. Returns true once the containers have exited. Until then, the
   * kubelet calls it again after each change.
   */
  stop(): boolean;
  /**
   * Kills the containers without a graceful shutdown, because the pod was deleted by force or its node died.
   */
  vanish(): void;
}
