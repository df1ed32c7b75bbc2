/** A Kubernetes cluster in one process, its API with and without HTTP, and helpers for the objects in it. */

export { Api } from './api/api-verbs.ts';
export type { Exec, ExecRequest, ExecRun } from './api/exec.ts';
export { at, copy, isObject, type Json, type JsonObject, sorted, textAt } from './api/json-helpers.ts';
export { apiVersionOf, type Kind, resourceKey } from './api/kinds.ts';
export {
  conditionOf,
  isReady,
  nameOf,
  namespaceOf,
  objectsAt,
  textsAt,
  uidOf,
} from './api/object-accessors.ts';
export { isLocalRequest } from './api/origin-check.ts';
export {
  type ApiServer,
  handlerFor,
  type Interception,
  kubeconfigFor,
  type ServerOptions,
  serveApi,
} from './api/server.ts';
export { StatusError } from './api/status-error.ts';
export { type Change, type Snapshot, Store, type Stored } from './api/store.ts';
export { follow } from './api/watch.ts';
export { KubernetesCluster, type KubernetesOptions } from './cluster.ts';
export type {
  ContainerExit,
  RunningContainers,
  Runtime,
  SidecarState,
} from './controllers/container-runtime-interface.ts';
export { filesOf, type MountedFiles } from './controllers/mounted-files.ts';
export { type Environments, environmentsOf } from './controllers/resolve-container-env.ts';
export { earliest } from './controllers/work-queue.ts';
export { parseManifest } from './parse-manifest.ts';
export { endpointsOf } from './resolve-service-endpoints.ts';
