/** The Deployment of spec.pooler, its Service and its disruption budget. */
import type { Deployment } from 'kubernetes-types/apps/v1.d.ts';
import type { Secret, Service } from 'kubernetes-types/core/v1.d.ts';
import type { PodDisruptionBudget } from 'kubernetes-types/policy/v1.d.ts';
import type { Live, Named } from '../../../api/live.ts';
import type { Mysql } from '../../../api/mysql.ts';
import { poolerName, poolerSelector } from '../../../api/names.ts';
import { poolerReplicas, serverConnectionsOfPod } from '../../../api/pooler.ts';
import { PAIR_KEY, textIn } from '../../../api/secrets.ts';
import { digest } from '../../desired/digest.ts';
import { goingWith, ownedMetadata } from '../../desired/owner.ts';
import { service } from '../../desired/services.ts';
import type { PodDefaults } from '../../desired/settings.ts';
import { poolerPod } from './desired-pod.ts';

/** Undefined until the status has the primary's settings. */
export function poolerDeployment(
  mysql: Mysql,
  tls: Secret,
  primary: Service,
  defaults: PodDefaults = {},
): Named<Deployment> | undefined {
  const { name } = mysql.metadata;
  const server = mysql.status?.pooler;
  if (!server) return undefined;
  const settings = {
    serverConnections: serverConnectionsOfPod(mysql.spec, server.maxConnections),
    requiresTls: server.requireSecureTransport,
    hasIpv6: primary.spec?.ipFamilies?.includes('IPv6') ?? false,
    certificate: digest([textIn(tls, PAIR_KEY.certificate), textIn(tls, PAIR_KEY.authority)]),
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: ownedMetadata(mysql, poolerName(name)),
    spec: {
      replicas: poolerReplicas(mysql.spec),
      revisionHistoryLimit: 1,
      strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
      selector: { matchLabels: poolerSelector(name) },
      template: poolerPod(mysql, settings, defaults),
    },
  };
}

export function poolerService(mysql: Mysql, deployment: Live<Deployment>): Named<Service> {
  const { name } = mysql.metadata;
  const selector = poolerSelector(name);
  return goingWith(deployment, service(mysql, poolerName(name), { selector }, mysql.spec.pooler?.service));
}

export const poolerBudget = (mysql: Mysql, deployment: Live<Deployment>): Named<PodDisruptionBudget> =>
  goingWith(deployment, {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: ownedMetadata(mysql, poolerName(mysql.metadata.name)),
    spec: {
      maxUnavailable: 1,
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
      selector: { matchLabels: poolerSelector(mysql.metadata.name) },
    },
  });
