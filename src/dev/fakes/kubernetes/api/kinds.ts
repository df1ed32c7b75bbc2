/**
 * Describes the kinds that the fake API server serves: the built-in ones that the operator and its users
 * need, and those of CustomResourceDefinitions.
 */

import type { Schema } from './crd-defaults-and-pruning.ts';
import { at, isObject, type Json, type JsonObject, textAt } from './json-helpers.ts';

export interface Kind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly plural: string;
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly namespaced: boolean;
  /**
   * True if the kind has a status subresource. A write to the object then ignores the status, and a write to
   * the status changes nothing else.
   */
  readonly status: boolean;
  /** The JSON paths of the fields behind the scale subresource, or undefined if the kind has none. */
  readonly scale:
    | {
        readonly specReplicas: string;
        readonly statusReplicas: string;
        readonly selector: string | undefined;
      }
    | undefined;
  /** The OpenAPI schema of a custom resource. It is undefined for built-in kinds. */
  readonly schema: Schema | undefined;
  readonly columns: readonly Column[];
}

export interface Column {
  readonly name: string;
  readonly type: string;
  readonly jsonPath: string;
  readonly priority: number;
  readonly description: string;
}

export const apiVersionOf = ({ group, version }: Pick<Kind, 'group' | 'version'>): string =>
  group ? `${group}/${version}` : version;

/**
 * Returns the key under which a kind's objects are stored. All versions share one key, and so do the Events
 * of both API groups.
 */
export const resourceKey = ({ group, plural }: Pick<Kind, 'group' | 'plural'>): string =>
  `${plural}.${group === 'events.k8s.io' ? '' : group}`;

type Extras = Partial<Pick<Kind, 'shortNames' | 'categories' | 'namespaced' | 'status' | 'scale'>>;

function builtIn(apiVersion: string, kind: string, plural: string, extras: Extras = {}): Kind {
  const [group = '', version = ''] = apiVersion.includes('/') ? apiVersion.split('/') : ['', apiVersion];
  return {
    group,
    version,
    kind,
    plural,
    singular: kind.toLowerCase(),
    shortNames: [],
    categories: [],
    namespaced: true,
    status: false,
    scale: undefined,
    schema: undefined,
    columns: [],
    ...extras,
  };
}

const all = ['all'];

export const BUILT_IN: readonly Kind[] = [
  builtIn('v1', 'Namespace', 'namespaces', { namespaced: false, shortNames: ['ns'], status: true }),
  builtIn('v1', 'Pod', 'pods', { shortNames: ['po'], categories: all, status: true }),
  builtIn('v1', 'Service', 'services', { shortNames: ['svc'], categories: all, status: true }),
  builtIn('v1', 'ConfigMap', 'configmaps', { shortNames: ['cm'] }),
  builtIn('v1', 'Secret', 'secrets'),
  builtIn('v1', 'ServiceAccount', 'serviceaccounts', { shortNames: ['sa'] }),
  builtIn('v1', 'PersistentVolumeClaim', 'persistentvolumeclaims', { shortNames: ['pvc'], status: true }),
  builtIn('v1', 'ResourceQuota', 'resourcequotas', { shortNames: ['quota'], status: true }),
  builtIn('v1', 'Event', 'events', { shortNames: ['ev'] }),
  builtIn('events.k8s.io/v1', 'Event', 'events', { shortNames: ['ev'] }),
  builtIn('apps/v1', 'StatefulSet', 'statefulsets', {
    shortNames: ['sts'],
    categories: all,
    status: true,
    scale: { specReplicas: '.spec.replicas', statusReplicas: '.status.replicas', selector: '.spec.selector' },
  }),
  builtIn('apps/v1', 'Deployment', 'deployments', { shortNames: ['deploy'], categories: all, status: true }),
  builtIn('policy/v1', 'PodDisruptionBudget', 'poddisruptionbudgets', { shortNames: ['pdb'], status: true }),
  builtIn('rbac.authorization.k8s.io/v1', 'Role', 'roles'),
  builtIn('rbac.authorization.k8s.io/v1', 'RoleBinding', 'rolebindings'),
  builtIn('networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies', { shortNames: ['netpol'] }),
  builtIn('coordination.k8s.io/v1', 'Lease', 'leases'),
  builtIn('batch/v1', 'Job', 'jobs', { categories: all, status: true }),
  builtIn('batch/v1', 'CronJob', 'cronjobs', { shortNames: ['cj'], categories: all, status: true }),
  builtIn('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'customresourcedefinitions', {
    namespaced: false,
    shortNames: ['crd', 'crds'],
    status: true,
  }),
];

/** One kind for each served version of a CustomResourceDefinition. */
export function customKinds(crd: JsonObject): readonly Kind[] {
  const names = at(crd, 'spec', 'names');
  const texts = (value: Json | undefined) =>
    Array.isArray(value) ? value.filter((one) => typeof one === 'string') : [];
  const versions = at(crd, 'spec', 'versions');
  return (Array.isArray(versions) ? versions : []).filter(isObject).flatMap((version) => {
    if (version.served !== true) return [];
    const kind = textAt(names, 'kind') ?? '';
    const scale = at(version, 'subresources', 'scale');
    return {
      group: textAt(crd, 'spec', 'group') ?? '',
      version: textAt(version, 'name') ?? '',
      kind,
      plural: textAt(names, 'plural') ?? '',
      singular: textAt(names, 'singular') ?? kind.toLowerCase(),
      shortNames: texts(at(names, 'shortNames')),
      categories: texts(at(names, 'categories')),
      namespaced: textAt(crd, 'spec', 'scope') === 'Namespaced',
      status: at(version, 'subresources', 'status') !== undefined,
      scale: isObject(scale)
        ? {
            specReplicas: textAt(scale, 'specReplicasPath') ?? '',
            statusReplicas: textAt(scale, 'statusReplicasPath') ?? '',
            selector: textAt(scale, 'labelSelectorPath'),
          }
        : undefined,
      schema: at(version, 'schema', 'openAPIV3Schema') as Schema | undefined,
      columns: columnsOf(version),
    };
  });
}

function columnsOf(version: JsonObject): readonly Column[] {
  const columns = version.additionalPrinterColumns;
  return (Array.isArray(columns) ? columns : []).filter(isObject).map((column) => ({
    name: textAt(column, 'name') ?? '',
    type: textAt(column, 'type') ?? 'string',
    jsonPath: textAt(column, 'jsonPath') ?? '',
    priority: Number(column.priority ?? 0),
    description: textAt(column, 'description') ?? '',
  }));
}
