/**
 * Builds a Mysql's three Services: a headless one for the pods' DNS names, one for writes and one for reads.
 */
import type { Service } from 'kubernetes-types/core/v1.d.ts';
import type { Named } from '../../api/kubernetes-object.ts';
import type { Mysql, MysqlSpec } from '../../api/mysql.ts';
import {
  LABEL,
  nodesServiceName,
  primaryServiceName,
  readServiceName,
  SQL_PORT,
  selectorLabels,
} from '../../api/object-names-labels-and-ports.ts';
import { ownedMetadata } from './owner-references.ts';

/**
 * Builds the headless Service that gives each pod a stable DNS name. It includes unready pods, because
 * members must find each other to become ready.
 */
export const nodesService = (mysql: Mysql): Named<Service> =>
  service(mysql, nodesServiceName(mysql.metadata.name), {
    clusterIP: 'None',
    publishNotReadyAddresses: true,
    selector: selectorLabels(mysql.metadata.name),
  });

/**
 * Builds the Service for the primary. It ignores readiness and selects only by the role label, which follows
 * the group's majority.
 */
export const primaryService = (mysql: Mysql): Named<Service> =>
  service(
    mysql,
    primaryServiceName(mysql.metadata.name),
    {
      publishNotReadyAddresses: true,
      selector: { ...selectorLabels(mysql.metadata.name), [LABEL.role]: 'primary' },
    },
    mysql.spec.services?.primary,
  );

/**
 * Builds the read Service, which selects the ONLINE secondaries, or the primary if it is alone. A pod that is
 * not ready gets no reads.
 */
export const readService = (mysql: Mysql): Named<Service> =>
  service(
    mysql,
    readServiceName(mysql.metadata.name),
    {
      selector: { ...selectorLabels(mysql.metadata.name), [LABEL.reads]: 'true' },
    },
    mysql.spec.services?.read,
  );

type Exposure = NonNullable<NonNullable<MysqlSpec['services']>['primary']>;

/**
 * Builds a Service for the MySQL port. Fields that the spec omits are not applied, so a `type` that was
 * patched in by hand stays.
 */
export function service(
  mysql: Mysql,
  name: string,
  spec: NonNullable<Service['spec']>,
  exposure: Exposure = {},
): Named<Service> {
  const { labels = {}, annotations = {}, nodePort, ...exposed } = exposure;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedMetadata(mysql, name, { labels, annotations }),
    spec: {
      ...exposed,
      ...spec,
      ipFamilyPolicy: 'PreferDualStack',
      ports: [
        {
          name: 'mysql',
          port: SQL_PORT,
          protocol: 'TCP',
          targetPort: SQL_PORT,
          ...(nodePort && { nodePort }),
        },
      ],
    },
  };
}
