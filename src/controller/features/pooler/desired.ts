/** The Deployment of spec.pooler, its Service and its disruption budget. */
import type { Deployment } from 'kubernetes-types/apps/v1.d.ts';
import type { Service } from 'kubernetes-types/core/v1.d.ts';
import type { PodDisruptionBudget } from 'kubernetes-types/policy/v1.d.ts';
import type { Live, Named } from '../../../api/kubernetes-object.ts';
import type { Mysql } from '../../../api/mysql.ts';
import { poolerName, poolerSelector } from '../../../api/object-names-labels-and-ports.ts';
import { poolerReplicas, serverConnectionsOfPod } from '../../../api/pooler-sizing.ts';
import type { DesiredSettings, PodDefaults } from '../../desired/operator-settings-types.ts';
import { ownedByDeployment, ownedMetadata } from '../../desired/owner-references.ts';
import { service } from '../../desired/services.ts';
import { poolerPod } from './desired-pod.ts';

/**
 * Builds the pooler's Deployment. Returns undefined until status.pooler has the primary's max_connections.
 */
export function poolerDeployment(
  mysql: Mysql,
  image: string,
  { notifyUrl, podDefaults = {} }: DesiredSettings,
): Named<Deployment> | undefined {
  const { name } = mysql.metadata;
  const server = mysql.status?.pooler;
  if (!server) return undefined;
  const serverConnections = serverConnectionsOfPod(mysql.spec, server.maxConnections);
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: ownedMetadata(mysql, poolerName(name)),
    spec: {
      replicas: poolerReplicas(mysql.spec),
      revisionHistoryLimit: 1,
      strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
      selector: { matchLabels: poolerSelector(name) },
      template: poolerPod(mysql, { image, notifyUrl, serverConnections }, podDefaults),
    },
  };
}

/**
 * Returns a warning for the PoolerReady condition if a pooler image is configured.
 *
 * Legacy (data of ab5f151): Specs and installations of that release may name a pooler image, which is now
 * ignored with a warning.
 */
export function unusedImageWarning({ spec }: Mysql, { poolerImage }: PodDefaults = {}): string | undefined {
  const unused = [
    ...(spec.pooler?.image ? ['spec.pooler.image'] : []),
    ...(poolerImage ? ["the operator's poolerImage (POOLER_IMAGE)"] : []),
  ];
  if (unused.length === 0) return undefined;
  return `The pooler runs in the operator's image: ${unused.join(' and ')} ${unused.length > 1 ? 'are' : 'is'} unused.`;
}

export function poolerService(mysql: Mysql, deployment: Live<Deployment>): Named<Service> {
  const { name } = mysql.metadata;
  const selector = poolerSelector(name);
  return ownedByDeployment(
    deployment,
    service(mysql, poolerName(name), { selector }, mysql.spec.pooler?.service),
  );
}

export const poolerBudget = (mysql: Mysql, deployment: Live<Deployment>): Named<PodDisruptionBudget> =>
  ownedByDeployment(deployment, {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: ownedMetadata(mysql, poolerName(mysql.metadata.name)),
    spec: {
      maxUnavailable: 1,
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
      selector: { matchLabels: poolerSelector(mysql.metadata.name) },
    },
  });
