/**
 * Defines the objects whose changes are posted to the reconciler. The watcher and the embedded cluster read
 * this table, and `npm run generate` writes it into knative/base/source.yaml.
 */
import type { Kind } from '../../kubernetes/client-interface.ts';

export interface WatchedResource {
  readonly kind: Kind;
  /** The labels that an object must have. Without them, all objects of the kind are watched. */
  readonly matchLabels?: Readonly<Record<string, string>>;
  /** True if the operator also works without the kind's CRD. */
  readonly isOptional?: true;
}

const MANAGED = { 'app.kubernetes.io/managed-by': 'mysql-operator' };

/**
 * The watched kinds. Each costs Knative three access reviews for each namespace, so the less urgent kinds are
 * left to the resync. So are CronJobs, which the archiver keeps annotating, and ConfigMaps, whose scripts
 * Knative's adapter would list at each start.
 */
export const WATCHED_RESOURCES: readonly WatchedResource[] = [
  { kind: 'Mysql' },
  // Knative's adapter exits on an unknown API version, but skips an unknown kind of a known one until its
  // next start.
  { kind: 'MysqlDatabase', isOptional: true },
  { kind: 'MysqlSource', isOptional: true },
  { kind: 'Pod', matchLabels: { app: 'mysql' } },
  // A Job whose pod is refused causes no other event.
  { kind: 'Job', matchLabels: MANAGED },
  { kind: 'Service', matchLabels: MANAGED },
  { kind: 'StatefulSet', matchLabels: MANAGED },
  { kind: 'NetworkPolicy', matchLabels: MANAGED },
  { kind: 'PodDisruptionBudget', matchLabels: MANAGED },
];

/** Returns the `labelSelector` of a list or a watch. An empty one selects all objects. */
export const labelSelectorOf = ({ matchLabels = {} }: WatchedResource): string =>
  Object.entries(matchLabels)
    .map(([name, value]) => `${name}=${value}`)
    .join(',');
