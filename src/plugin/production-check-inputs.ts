/**
 * Reads the Kubernetes objects that `kubectl mysql check NAME` evaluates, as far as the user's permissions
 * allow.
 */
import type { Node, Pod } from 'kubernetes-types/core/v1.d.ts';
import type { StorageClass } from 'kubernetes-types/storage/v1.d.ts';
import type { Mysql } from '../api/mysql.ts';
import { LABEL, podName } from '../api/object-names-labels-and-ports.ts';
import { admitsSources, type MysqlSource } from '../api/source.ts';
import { CommandError, Forbidden, type Kubectl, lacksKind } from './client/kubectl.ts';

/** The result of a list request: the objects, or the reason why they could not be read. */
export type Listed<T> = readonly T[] | { readonly unreadable: string };

interface PrometheusRule {
  readonly spec?: {
    readonly groups?: readonly { readonly rules?: readonly { readonly alert?: string }[] }[];
  };
}

interface PolicyBinding {
  readonly spec?: { readonly policyName?: string; readonly validationActions?: readonly string[] };
}

export interface ProductionFacts {
  readonly mysql: Mysql;
  readonly now: Date;
  readonly members: Listed<Pod>;
  readonly sources: Listed<MysqlSource>;
  readonly nodes: Listed<Node>;
  readonly classes: Listed<StorageClass>;
  readonly rules: Listed<PrometheusRule>;
  readonly policies: Listed<{ readonly metadata?: { readonly name?: string } }>;
  readonly bindings: Listed<PolicyBinding>;
}

const RULES = 'prometheusrules.monitoring.coreos.com';

export async function productionFacts(kubectl: Kubectl, name: string): Promise<ProductionFacts> {
  const mysql = await kubectl.json<Mysql>('get', 'mysql', name);
  const [members, sources, nodes, classes, rules, policies, bindings] = await Promise.all([
    listed(membersOf(kubectl, mysql)),
    // A Mysql without the user for sources has none that runs, so they need not be readable.
    listed(sourcesOf(kubectl, name)).then((all) =>
      'unreadable' in all && !admitsSources(mysql.spec) ? [] : all,
    ),
    listed(kubectl.list<Node>('nodes')),
    listed(kubectl.list<StorageClass>('storageclasses')),
    listed(alertRules(kubectl)),
    listed(kubectl.list<object>('validatingadmissionpolicies')),
    listed(kubectl.list<PolicyBinding>('validatingadmissionpolicybindings')),
  ]);
  return { mysql, now: new Date(), members, sources, nodes, classes, rules, policies, bindings };
}

/** Returns a list, or the reason why it cannot be read. A kind that is not installed has no objects. */
export async function listed<T>(reading: Promise<readonly T[]>): Promise<Listed<T>> {
  try {
    return await reading;
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return lacksKind(error) ? [] : { unreadable: error.message };
  }
}

/** Lists the MysqlSources of one Mysql, or all of the namespace. */
export async function sourcesOf(
  kubectl: Kubectl,
  mysql: string | undefined,
): Promise<readonly MysqlSource[]> {
  const all = await kubectl.list<MysqlSource>('mysqlsources.example.com');
  return all.filter(({ spec }) => mysql === undefined || spec.mysql.name === mysql);
}

async function membersOf(kubectl: Kubectl, { metadata: { name }, spec }: Mysql): Promise<readonly Pod[]> {
  // Filter by pod name, because the pod of the wake-up proxy (the doorbell) has the cluster label too.
  const names = Array.from({ length: spec.size }, (_, ordinal) => podName(name, ordinal));
  const pods = await kubectl.list<Pod>('pods', `--selector=${LABEL.cluster}=${name}`);
  return pods.filter(({ metadata }) => names.includes(metadata?.name ?? ''));
}

/**
 * Lists the PrometheusRules of all namespaces, because an overlay may have moved ours to Prometheus's
 * namespace. Without that permission, it falls back to the operator's namespace.
 */
async function alertRules(kubectl: Kubectl): Promise<readonly PrometheusRule[]> {
  try {
    return await kubectl.list<PrometheusRule>(RULES, '--all-namespaces');
  } catch (error) {
    if (!(error instanceof Forbidden)) throw error;
    const shipped = await kubectl.list<PrometheusRule>(RULES, '--namespace=mysql-operator');
    if (shipped.length === 0) throw error;
    return shipped;
  }
}
