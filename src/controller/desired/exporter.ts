/**
 * Builds the mysqld-exporter sidecar for spec.metrics. Its MySQL account is created by
 * src/mysql/scripts/lib/accounts.sh, and works only inside the pod.
 */
import type { Container, ResourceRequirements } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql, MysqlSpec } from '../../api/mysql.ts';
import { METRICS_PORT, SQL_PORT, secretName } from '../../api/object-names-labels-and-ports.ts';
import { METRICS_USER } from '../../api/operator-account-names.ts';
import { METRICS_KEY } from '../../api/secret-keys-and-values.ts';
import type { PodDefaults } from './operator-settings-types.ts';
import { restricted } from './pod-security.ts';

/**
 * The default exporter image. It includes the registry, because CRI-O rejects a short name if several search
 * registries are configured.
 */
const IMAGE = 'docker.io/prom/mysqld-exporter:v0.18.0';
const ARGS = [
  `--mysqld.address=127.0.0.1:${SQL_PORT}`,
  `--mysqld.username=${METRICS_USER}`,
  // Skip verification, because the connection stays inside the pod and the certificate of spec.tlsSecret need
  // not name localhost.
  '--tls.insecure-skip-verify',
  '--collect.perf_schema.replication_group_members',
  '--collect.perf_schema.replication_group_member_stats',
];

export function exporter({ metadata: { name }, spec }: Mysql, { exporterImage }: PodDefaults): Container[] {
  if (!spec.metrics) return [];
  const { image = exporterImage ?? IMAGE, args = [], resources } = spec.metrics;
  // The user's flags replace the defaults of the same name, because the exporter rejects a repeated flag.
  const given = new Set(args.map(flagOf));
  return [
    {
      name: 'exporter',
      image,
      args: [...ARGS.filter((arg) => !given.has(flagOf(arg))), ...args],
      env: [
        {
          name: 'MYSQLD_EXPORTER_PASSWORD',
          valueFrom: { secretKeyRef: { name: secretName(name), key: METRICS_KEY } },
        },
      ],
      ports: [{ name: 'metrics', containerPort: METRICS_PORT, protocol: 'TCP' }],
      resources: (resources as ResourceRequirements | undefined) ?? defaultResources(spec),
      securityContext: restricted,
    },
  ];
}

const flagOf = (arg: string): string => arg.replace(/^--(no-)?|=.*/gs, '');

/**
 * Returns the exporter's default resources. It gets a CPU limit if the members have one, because a quota on
 * CPU limits rejects a container without one.
 */
const defaultResources = ({ resources }: MysqlSpec): ResourceRequirements => ({
  requests: { cpu: '10m', memory: '32Mi' },
  limits: { memory: '64Mi', ...(resources?.limits?.cpu === undefined ? {} : { cpu: '200m' }) },
});
