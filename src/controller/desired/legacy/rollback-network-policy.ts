/**
 * Builds the NetworkPolicy that keeps replication working after a rollback of the operator.
 *
 * Legacy (pods of ab5f151): After a rollback, the reconciler of that release rewrites the members'
 * NetworkPolicy without the administrative port, so a second policy keeps that port open between members.
 */
import type { NetworkPolicy } from 'kubernetes-types/networking/v1.d.ts';
import type { Live, Named } from '../../../api/kubernetes-object.ts';
import type { Mysql } from '../../../api/mysql.ts';
import {
  ADMIN_PORT,
  replicationPolicyName,
  selectorLabels,
} from '../../../api/object-names-labels-and-ports.ts';
import { ownedMetadata } from '../owner-references.ts';

/**
 * Builds a NetworkPolicy that allows only the administrative port between members. Its owner is the members'
 * main NetworkPolicy, so both are deleted together. On its own, this policy would block all clients.
 */
export function rollbackNetworkPolicy(
  mysql: Mysql,
  membersPolicy: Live<NetworkPolicy>,
): Named<NetworkPolicy> {
  const type = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy' } as const;
  const { name, uid } = membersPolicy.metadata;
  const members = { podSelector: { matchLabels: selectorLabels(mysql.metadata.name) } };
  const ports = [{ protocol: 'TCP', port: ADMIN_PORT }];
  return {
    ...type,
    metadata: {
      ...ownedMetadata(mysql, replicationPolicyName(mysql.metadata.name)),
      ownerReferences: [{ ...type, name, uid }],
    },
    spec: {
      ...members,
      policyTypes: ['Ingress', 'Egress'],
      ingress: [{ from: [members], ports }],
      egress: [{ to: [members], ports }],
    },
  };
}
