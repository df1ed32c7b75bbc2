/**
 * Finds names, ports and mount paths in spec.podTemplate that conflict with the operator's own. Each conflict
 * is reported with its field, because one of the two definitions would otherwise be silently ignored.
 */
import { posix } from 'node:path';
import type { Container } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { listOf } from './job-affinity-and-metadata.ts';
import { baseMemberPodSpec } from './pod-template.ts';

const FIELD = 'spec.podTemplate';

/**
 * The environment variables that a member's scripts read in addition to those that the operator sets on the
 * container. Users may not set them. A test compares this list with the scripts.
 */
export const SCRIPT_VARIABLES: ReadonlySet<string> = new Set(
  `ADOPT AT_ONCE CGROUP CLONE_CA CLONE_USER CONFIG CREDENTIALS DONORS_FILE EXTRA_CONFIG FOLLOW_GROUP FOLLOW_SOURCE
  HOST_NAME INIT_SQL_KIND LOOK METRICS MYSQL MYSQLD MYSQLD_INIT_OPTIONS MYSQLD_VERSION MYSQL_AGENT_MEMORY MYSQL_EMPTY_SCRATCH
  CLONE_MIB_PER_SECOND MYSQL_CLASSIC_HASHING MYSQL_COMPONENTS MYSQL_POOL_MIB MYSQL_REPORT_FOLLOWS STALL_SECONDS
  POD_IP RUN SHUTDOWN_IDLE SILENT SQL_PORT TERMINATION_LOG TIMER_SLACK TLS TRUST TZINFO_TO_SQL VOLUME XCOM_PORT ZONEINFO`.split(
    /\s+/,
  ),
);

export function podTemplateConflicts(mysql: Mysql): readonly string[] {
  const user = mysql.spec.podTemplate;
  if (!user) return [];
  const { env = [], volumes = [], volumeMounts = [] } = user;
  // Build the pod with its /etc/passwd mount and init container, so that they are reserved in every
  // installation.
  const own = baseMemberPodSpec(mysql, 'any-image', { platformIds: true });
  const ownContainers = [...own.containers, ...(own.initContainers ?? [])];
  const [server] = own.containers;
  const ownVolumes = ['data', ...namesOf(own.volumes)];
  const allVolumes = [...ownVolumes, ...namesOf(volumes)];
  const taken = (field: string): string =>
    `${FIELD}.${field} is a name that the operator uses: choose another one`;
  const unknown = (field: string, mounts: Container['volumeMounts']): string[] =>
    namesOf(listOf(mounts))
      .filter((name) => !allVolumes.includes(name))
      .map((name) => `${FIELD}.${field} names the volume ${name}: add it to ${FIELD}.volumes`);
  const ofContainer = (list: string, { name, ports, volumeMounts: mounts }: Container): string[] => [
    ...(namesOf(ownContainers).includes(name) ? [taken(`${list}[${name}]`)] : []),
    ...listOf(ports)
      .filter((port) => ownContainers.some((one) => one.ports?.some((ours) => isSamePort(ours, port))))
      .map(
        (port) =>
          `${FIELD}.${list}[${name}] has the name or number of an operator's port (${port.containerPort}): choose another one`,
      ),
    ...unknown(`${list}[${name}].volumeMounts`, mounts),
  ];
  return [
    ...(['containers', 'initContainers'] as const).flatMap(
      (list) => user[list]?.flatMap((one) => ofContainer(list, one)) ?? [],
    ),
    ...namesOf(user.initContainers)
      .filter((name) => namesOf(user.containers).includes(name))
      .map((name) => `${FIELD}.initContainers[${name}] has the name of a sidecar: choose another one`),
    ...namesOf(volumes).flatMap((name) => (ownVolumes.includes(name) ? taken(`volumes[${name}]`) : [])),
    ...namesOf(env).flatMap((name) => {
      if (SCRIPT_VARIABLES.has(name) || namesOf(server?.env).includes(name)) return taken(`env[${name}]`);
      return name.startsWith('MYSQL_')
        ? `${FIELD}.env[${name}] would be ignored, or misdirect the pod's own client: use spec.users, spec.databases, spec.credentialsSecret or spec.config`
        : [];
    }),
    ...volumeMounts.flatMap(({ mountPath }) => {
      const ours = server?.volumeMounts?.find((one) => overlap(one.mountPath, mountPath));
      const hint =
        ours?.name === 'tmp' ? `, and name it as TMPDIR in ${FIELD}.env to move temporary files` : '';
      return ours
        ? `${FIELD}.volumeMounts[${mountPath}] overlaps the operator's ${ours.mountPath}: choose another path${hint}`
        : [];
    }),
    ...unknown('volumeMounts', volumeMounts),
    ...(user.securityContext?.runAsUser === 0
      ? [`${FIELD}.securityContext.runAsUser is 0, but mysqld does not run as root: choose another uid`]
      : []),
  ];
}

const namesOf = (items: readonly { readonly name: string }[] = []): string[] => items.map(({ name }) => name);

type Port = NonNullable<Container['ports']>[number];
const isSamePort = (ours: Port, { name, containerPort, protocol = 'TCP' }: Port): boolean =>
  ours.name === name || (ours.containerPort === containerPort && protocol === 'TCP');

function overlap(a: string, b: string): boolean {
  const one = posix.normalize(`${a}/`);
  const other = posix.normalize(`${b}/`);
  return one.startsWith(other) || other.startsWith(one);
}
