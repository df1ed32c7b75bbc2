/** The API version and the URL paths of each kind, as given in the Kubernetes API reference. */
import { API_VERSION, DATABASE_PLURAL, PLURAL, SOURCE_PLURAL } from '../api/object-names-labels-and-ports.ts';
import type { Kind, ObjectReference } from './client-interface.ts';

interface Resource {
  readonly apiVersion: string;
  readonly plural: string;
}

const RESOURCES: Readonly<Record<Kind, Resource>> = {
  Mysql: { apiVersion: API_VERSION, plural: PLURAL },
  MysqlDatabase: { apiVersion: API_VERSION, plural: DATABASE_PLURAL },
  MysqlSource: { apiVersion: API_VERSION, plural: SOURCE_PLURAL },
  Namespace: { apiVersion: 'v1', plural: 'namespaces' },
  StatefulSet: { apiVersion: 'apps/v1', plural: 'statefulsets' },
  Deployment: { apiVersion: 'apps/v1', plural: 'deployments' },
  Service: { apiVersion: 'v1', plural: 'services' },
  ConfigMap: { apiVersion: 'v1', plural: 'configmaps' },
  Secret: { apiVersion: 'v1', plural: 'secrets' },
  PodDisruptionBudget: { apiVersion: 'policy/v1', plural: 'poddisruptionbudgets' },
  NetworkPolicy: { apiVersion: 'networking.k8s.io/v1', plural: 'networkpolicies' },
  Pod: { apiVersion: 'v1', plural: 'pods' },
  PersistentVolumeClaim: { apiVersion: 'v1', plural: 'persistentvolumeclaims' },
  CronJob: { apiVersion: 'batch/v1', plural: 'cronjobs' },
  Job: { apiVersion: 'batch/v1', plural: 'jobs' },
  ServiceAccount: { apiVersion: 'v1', plural: 'serviceaccounts' },
  Role: { apiVersion: 'rbac.authorization.k8s.io/v1', plural: 'roles' },
  RoleBinding: { apiVersion: 'rbac.authorization.k8s.io/v1', plural: 'rolebindings' },
};

export const apiVersionOf = (kind: Kind): string => RESOURCES[kind].apiVersion;
export const pluralOf = (kind: Kind): string => RESOURCES[kind].plural;

const root = (apiVersion: string): string => (apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`);

/** Returns the URL path for the objects of a kind in one namespace, or in all namespaces if none is given. */
export function collectionPath(kind: Kind, namespace?: string): string {
  const { apiVersion, plural } = RESOURCES[kind];
  return namespace === undefined
    ? `${root(apiVersion)}/${plural}`
    : `${root(apiVersion)}/namespaces/${encodeURIComponent(namespace)}/${plural}`;
}

export const objectPath = (kind: Kind, namespace: string, name: string): string =>
  `${collectionPath(kind, namespace)}/${encodeURIComponent(name)}`;

/** Returns the URL path of an object of any kind. Like Knative, it derives the plural without discovery. */
export function referencePath({ apiVersion, kind, namespace, name }: ObjectReference): string {
  const plural = `${kind.toLowerCase().replace(/s$/, 'se').replace(/y$/, 'ie')}s`;
  return `${root(apiVersion)}/namespaces/${[namespace, plural, name].map(encodeURIComponent).join('/')}`;
}

export const eventsPath = (namespace: string): string =>
  `/apis/events.k8s.io/v1/namespaces/${encodeURIComponent(namespace)}/events`;
export const coreEventsPath = (namespace: string): string =>
  `/api/v1/namespaces/${encodeURIComponent(namespace)}/events`;
