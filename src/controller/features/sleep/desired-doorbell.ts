/**
 * Builds the objects for spec.sleep: the Deployment of the doorbell (src/doorbell), which holds connections
 * while the Mysql wakes, and the Service through which the doorbell reaches the primary.
 */
import type { Deployment } from 'kubernetes-types/apps/v1.d.ts';
import type { Affinity, PodSpec, Service } from 'kubernetes-types/core/v1.d.ts';
import type { Live, Named } from '../../../api/kubernetes-object.ts';
import type { Mysql } from '../../../api/mysql.ts';
import {
  awakeServiceName,
  DOORBELL_PORT,
  doorbellName,
  doorbellSelector,
  LABEL,
  ownedLabels,
  SQL_PORT,
  selectorLabels,
} from '../../../api/object-names-labels-and-ports.ts';
import type { SleepRecord } from '../../../api/sleep-state-annotation.ts';
import { inheritedAnnotations } from '../../desired/job-affinity-and-metadata.ts';
import { quotaLimits } from '../../desired/limits-for-resource-quota.ts';
import { leavingLostNodes } from '../../desired/lost-node-tolerations.ts';
import type { DesiredSettings } from '../../desired/operator-settings-types.ts';
import { ownedByDeployment, ownedMetadata } from '../../desired/owner-references.ts';
import { podSecurity, restricted } from '../../desired/pod-security.ts';
import { placement, withoutOperatorKeys } from '../../desired/pod-template.ts';

export const hasDoorbell = ({ spec }: Mysql): boolean => spec.sleep !== undefined && spec.size > 0;

/** Node.js flags that save memory at the cost of speed. The doorbell only relays bytes and is mostly idle. */
const NODE_FLAGS = ['--jitless', '--max-semi-space-size=1', '--max-old-space-size=48', '--v8-pool-size=1'];

export function doorbell(mysql: Mysql, image: string, settings: DesiredSettings): Named<Deployment> {
  const { name } = mysql.metadata;
  // The doorbell gets the members' labels, so that the same NetworkPolicies select it.
  const labels = {
    ...withoutOperatorKeys(mysql.spec.podTemplate?.labels),
    ...ownedLabels(name),
    ...doorbellSelector(name),
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: ownedMetadata(mysql, doorbellName(name)),
    spec: {
      replicas: 1,
      revisionHistoryLimit: 1,
      strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
      selector: { matchLabels: doorbellSelector(name) },
      template: {
        metadata: { labels, annotations: inheritedAnnotations(mysql) },
        spec: pod(mysql, image, settings),
      },
    },
  };
}

function pod(mysql: Mysql, image: string, { notifyUrl, podDefaults = {} }: DesiredSettings): PodSpec {
  const {
    metadata: { namespace, name },
    spec,
  } = mysql;
  const { tolerations, ...place } = placement(mysql, podDefaults);
  const nodeAffinity = (spec.podTemplate?.affinity as Affinity | undefined)?.nodeAffinity;
  return {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext: podSecurity(spec, podDefaults),
    ...place,
    ...(nodeAffinity && { affinity: { nodeAffinity } }),
    // No client can wake the Mysql while the doorbell is down.
    tolerations: leavingLostNodes(tolerations),
    containers: [
      {
        name: 'doorbell',
        image,
        imagePullPolicy: 'IfNotPresent',
        command: ['node', ...NODE_FLAGS, '/app/doorbell.cjs'],
        env: [
          { name: 'DATABASE', value: `${namespace}/${name}` },
          { name: 'PRIMARY', value: `${awakeServiceName(name)}.${namespace}.svc:${SQL_PORT}` },
          { name: 'NUDGE_URL', value: notifyUrl },
        ],
        // The port must not be named `mysql`, or PodMonitors would treat the pod as a member.
        ports: [
          { name: 'sql', containerPort: SQL_PORT, protocol: 'TCP' },
          { name: 'status', containerPort: DOORBELL_PORT, protocol: 'TCP' },
        ],
        resources: {
          requests: { cpu: '5m', memory: '24Mi' },
          limits: { memory: '128Mi', ...quotaLimits(spec, '250m') },
        },
        startupProbe: { httpGet: { port: DOORBELL_PORT }, periodSeconds: 1, failureThreshold: 120 },
        readinessProbe: { httpGet: { port: DOORBELL_PORT }, periodSeconds: 30, timeoutSeconds: 5 },
        securityContext: restricted,
      },
    ],
  };
}

/**
 * Returns the selector of the Service through which the doorbell reaches the primary. It matches no pod once
 * the Mysql begins to fall asleep, so that a new client triggers a wake instead of reaching a server that is
 * about to stop.
 */
export const awakeSelector = (cluster: string, record: SleepRecord | undefined): Record<string, string> => ({
  ...selectorLabels(cluster),
  [LABEL.role]: record && (record.phase !== 'Waking' || record.forTenants) ? 'none' : 'primary',
});

export function awakeService(mysql: Mysql, owner: Live<Deployment>): Named<Service> {
  const { name } = mysql.metadata;
  return ownedByDeployment(owner, {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedMetadata(mysql, awakeServiceName(name)),
    spec: {
      publishNotReadyAddresses: true,
      selector: awakeSelector(name, undefined),
      ports: [{ name: 'mysql', port: SQL_PORT, protocol: 'TCP', targetPort: SQL_PORT }],
    },
  });
}
