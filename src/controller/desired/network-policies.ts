/**
 * Builds the NetworkPolicies for spec.networkPolicy. The rules name the ports of pods rather than of
 * Services, because those are what network plugins check.
 */
import type {
  NetworkPolicy,
  NetworkPolicyEgressRule,
  NetworkPolicyIngressRule,
  NetworkPolicyPeer,
  NetworkPolicyPort,
} from 'kubernetes-types/networking/v1.d.ts';
import type { Named } from '../../api/kubernetes-object.ts';
import { hasSeveralMembers, type Mysql, type MysqlSpec } from '../../api/mysql.ts';
import {
  ADMIN_PORT,
  DOORBELL_PORT,
  GROUP_PORT_57,
  jobSelector,
  LABEL,
  METRICS_PORT,
  networkPolicyName,
  POOLER_STATUS_PORT,
  type PodKind,
  PROGRESS_PORT,
  poolerSelector,
  SQL_PORT,
  selectorLabels,
} from '../../api/object-names-labels-and-ports.ts';
import { admitsSources } from '../../api/source.ts';
import type { DesiredSettings } from './operator-settings-types.ts';
import { ownedMetadata } from './owner-references.ts';

const NAMESPACE = 'kubernetes.io/metadata.name';
const HTTPS = 443;
const OPERATOR_PORT = 8_080;

const tcp = (ports: readonly number[]): NetworkPolicyPort[] =>
  [...new Set(ports)].map((port) => ({ protocol: 'TCP', port }));
/**
 * Returns an ingress rule for the peers. Without peers it returns no rule, because an empty `from` would
 * admit all sources.
 */
const from = (peers: readonly NetworkPolicyPeer[], ...ports: number[]): NetworkPolicyIngressRule[] =>
  peers.length > 0 ? [{ from: [...peers], ports: tcp(ports) }] : [];
/**
 * Returns an egress rule for the ports on any host, because a NetworkPolicy cannot name a host. Without ports
 * it returns no rule, because an empty rule would allow all traffic.
 */
const toAnyHost = (ports: readonly number[]): NetworkPolicyEgressRule[] =>
  ports.length > 0 ? [{ ports: tcp(ports) }] : [];

/** Allows DNS to any host, so that a node-local cache works. OpenShift's DNS servers listen on port 5353. */
const DNS: NetworkPolicyEgressRule = {
  ports: [53, 5_353].flatMap((port) => ['UDP', 'TCP'].map((protocol) => ({ protocol, port }))),
};
const API_SERVER_PORTS = [HTTPS, 6_443, 8_443];
/** Allows egress to the namespaces of Knative's gateways, on the ports for cluster-local HTTP. */
const GATEWAY: NetworkPolicyEgressRule = {
  to: [
    {
      namespaceSelector: {
        matchExpressions: [
          {
            key: NAMESPACE,
            operator: 'In',
            values: [
              'knative-serving',
              'knative-serving-ingress',
              'kourier-system',
              'istio-system',
              'contour-internal',
            ],
          },
        ],
      },
    },
  ],
  ports: tcp([8_080, 8_081]),
};
const EKS_POD_IDENTITY: NetworkPolicyEgressRule = {
  to: ['169.254.170.23/32', 'fd00:ec2::23/128'].map((cidr) => ({ ipBlock: { cidr } })),
  ports: tcp([80]),
};

function portOf(address: string | undefined): number[] {
  const url = address && URL.parse(address.includes('://') ? address : `http://${address}`);
  return url ? [Number(url.port) || (url.protocol === 'https:' ? HTTPS : 80)] : [];
}

const sqlPorts = (...servers: readonly ({ readonly port?: number } | undefined)[]): number[] =>
  servers.flatMap((server) => (server ? (server.port ?? SQL_PORT) : []));

function toStores(
  { backup, restore }: MysqlSpec,
  { jobProxy = {} }: DesiredSettings,
): NetworkPolicyEgressRule[] {
  const stores = [backup?.store ?? [], restore?.store ?? []].flat();
  if (stores.length === 0) return [];
  const proxies = Object.entries(jobProxy).flatMap(([name, url]) =>
    /^https?_proxy$/i.test(name) ? portOf(url) : [],
  );
  const ports = stores.flatMap(({ endpoint }) => (endpoint ? portOf(endpoint) : HTTPS));
  const usesRole = stores.some(({ credentialsSecret }) => !credentialsSecret);
  return [
    ...toAnyHost([...ports, ...proxies, ...(usesRole ? [HTTPS] : [])]),
    ...(usesRole ? [EKS_POD_IDENTITY] : []),
  ];
}

export function networkPolicy(kind: PodKind, mysql: Mysql, settings: DesiredSettings): Named<NetworkPolicy> {
  const {
    metadata: { name },
    spec,
  } = mysql;
  const { clients = [], metrics = [] } = spec.networkPolicy ?? {};
  // This selector also matches the doorbell, which has the members' labels.
  const members = { podSelector: { matchLabels: selectorLabels(name) } };
  const jobs = { podSelector: { matchLabels: jobSelector(name) } };
  const pooler = { podSelector: { matchLabels: poolerSelector(name) } };
  const sources = admitsSources(spec) ? [{ podSelector: { matchLabels: { [LABEL.sourceOf]: name } } }] : [];
  // The pods of the reconciler and the archiver have this label with and without Knative.
  const operator: NetworkPolicyPeer = {
    namespaceSelector: { matchLabels: { [NAMESPACE]: settings.namespace ?? 'mysql-operator' } },
    podSelector: { matchExpressions: [{ key: 'serving.knative.dev/service', operator: 'Exists' }] },
  };
  // Events go through Knative's gateway, or directly to the operator's pods. Both paths are always open, so
  // that the policies need not change with the way in which the operator is installed.
  const toOperator = [GATEWAY, { to: [operator], ports: tcp([OPERATOR_PORT]) }];
  const toMembers = (...ports: number[]): NetworkPolicyEgressRule => ({ to: [members], ports: tcp(ports) });
  const rules = {
    members: {
      ...members,
      ingress: [
        ...from([members], SQL_PORT, GROUP_PORT_57, ADMIN_PORT),
        ...from([operator], SQL_PORT, DOORBELL_PORT, ADMIN_PORT),
        ...from([jobs], SQL_PORT, ADMIN_PORT),
        ...from([pooler, ...sources, ...clients], SQL_PORT),
        ...from(metrics, METRICS_PORT),
      ],
      egress: [
        DNS,
        toMembers(SQL_PORT, GROUP_PORT_57, ADMIN_PORT),
        ...toOperator,
        ...toAnyHost([
          ...(settings.memberRouting && hasSeveralMembers(mysql) ? API_SERVER_PORTS : []),
          ...sqlPorts(spec.follow),
        ]),
      ],
    },
    jobs: {
      ...jobs,
      ingress: from([operator], PROGRESS_PORT),
      egress: [
        DNS,
        toMembers(SQL_PORT, ADMIN_PORT),
        ...toStores(spec, settings),
        ...toAnyHost(sqlPorts(spec.follow, spec.restore?.server)),
      ],
    },
    pooler: {
      ...pooler,
      ingress: [
        ...from([operator, ...clients], SQL_PORT),
        ...from([operator, ...metrics], POOLER_STATUS_PORT),
      ],
      egress: [DNS, toMembers(SQL_PORT), ...toOperator],
    },
  };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: ownedMetadata(mysql, networkPolicyName(name, kind)),
    spec: { policyTypes: ['Ingress', 'Egress'], ...rules[kind] },
  };
}
