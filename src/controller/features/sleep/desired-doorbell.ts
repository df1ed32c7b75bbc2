/** What a Mysql with spec.sleep has besides its members: the doorbell (src/doorbell), and the Service by which that finds the primary. */
import type { Deployment } from 'kubernetes-types/apps/v1.d.ts';
import type { Affinity, PodSpec, Service, Toleration } from 'kubernetes-types/core/v1.d.ts';
import type { Live, Named } from '../../../api/live.ts';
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
} from '../../../api/names.ts';
import type { SleepNote } from '../../../api/sleep.ts';
import { inheritedAnnotations, listOf } from '../../desired/job-placement.ts';
import { goingWith, ownedMetadata } from '../../desired/owner.ts';
import { podSecurity, restricted } from '../../desired/pod-security.ts';
import { placement, withoutOwn } from '../../desired/pod-template.ts';
import { quotaLimits } from '../../desired/quota-limits.ts';
import type { DesiredSettings } from '../../desired/settings.ts';

export const hasDoorbell = ({ spec }: Mysql): boolean => spec.sleep !== undefined && spec.size > 0;

/** It copies bytes and is mostly idle, so memory counts and speed does not. */
const NODE_FLAGS = ['--jitless', '--max-semi-space-size=1', '--max-old-space-size=48', '--v8-pool-size=1'];

/** While its node is lost, nobody can wake the database. It has no volume that would keep it there. */
const LOST_NODE: readonly Toleration[] = ['not-ready', 'unreachable'].map((taint) => ({
  key: `node.kubernetes.io/${taint}`,
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 10,
}));

export function doorbell(mysql: Mysql, image: string, settings: DesiredSettings): Named<Deployment> {
  const { name } = mysql.metadata;
  // the members' labels, so that the same NetworkPolicies select it
  const labels = {
    ...withoutOwn(mysql.spec.podTemplate?.labels),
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
    tolerations: [
      ...listOf(tolerations).filter(({ key }) => !LOST_NODE.some((ours) => ours.key === key)),
      ...LOST_NODE,
    ],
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
        // not `mysql`: PodMonitors take a pod with that port for a member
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

/** Nobody from the start of falling asleep: whatever reaches the doorbell then rings it, and reaches no server that is about to stop. */
export const awakeSelector = (cluster: string, note: SleepNote | undefined): Record<string, string> => ({
  ...selectorLabels(cluster),
  [LABEL.role]: note && (note.phase !== 'Waking' || note.forTenants) ? 'none' : 'primary',
});

export function awakeService(mysql: Mysql, owner: Live<Deployment>): Named<Service> {
  const { name } = mysql.metadata;
  return goingWith(owner, {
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
