/**
 * Builds the ServiceAccount, RBAC objects and token with which the agent of a newly elected primary moves the
 * role labels (docs/adr/0027). No pod runs as this account, so a user's serviceAccountName gains no
 * permissions.
 */
import type { Secret, ServiceAccount } from 'kubernetes-types/core/v1.d.ts';
import type { Role, RoleBinding } from 'kubernetes-types/rbac/v1.d.ts';
import type { Named } from '../../../api/kubernetes-object.ts';
import type { Mysql } from '../../../api/mysql.ts';
import { agentName, GROUP, PLURAL, podName } from '../../../api/object-names-labels-and-ports.ts';
import type { Membership } from '../../desired/operator-settings-types.ts';
import { ownedMetadata } from '../../desired/owner-references.ts';
import { RBAC, sameNameRoleBinding } from '../../desired/role-binding.ts';

const metadataOf = (mysql: Mysql): Named['metadata'] => ownedMetadata(mysql, agentName(mysql.metadata.name));

export const agentAccount = (mysql: Mysql): Named<ServiceAccount> => ({
  apiVersion: 'v1',
  kind: 'ServiceAccount',
  metadata: metadataOf(mysql),
  automountServiceAccountToken: false,
});

/**
 * Builds the Role that lets agents relabel the members' pods. It omits members that were declared lost, which
 * stops them from relabeling: in every release, an agent that cannot read its own pod moves no label.
 */
export function agentRole(
  mysql: Mysql,
  { replicas }: Membership,
  declaredLost: readonly string[] = [],
): Named<Role> {
  const { name } = mysql.metadata;
  const members = Array.from({ length: Math.max(replicas, 1) }, (_, ordinal) => podName(name, ordinal));
  const pods = members.filter((pod) => !declaredLost.includes(pod));
  return {
    apiVersion: `${RBAC}/v1`,
    kind: 'Role',
    metadata: metadataOf(mysql),
    rules: [
      // Omit the rule if no pod is left, because empty resourceNames would match all pods.
      ...(pods.length > 0
        ? [{ apiGroups: [''], resources: ['pods'], resourceNames: pods, verbs: ['get', 'patch'] }]
        : []),
      // The agent reads the Mysql to check spec.paused.
      { apiGroups: [GROUP], resources: [PLURAL], resourceNames: [name], verbs: ['get'] },
    ],
  };
}

export const agentRoleBinding = (mysql: Mysql): Named<RoleBinding> => sameNameRoleBinding(metadataOf(mysql));

/**
 * Builds the Secret into which Kubernetes writes the agent's token. A projected token would not work, because
 * it always belongs to the pod's own ServiceAccount.
 */
export function agentToken(mysql: Mysql): Named<Secret> {
  const name = agentName(mysql.metadata.name);
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/service-account-token',
    metadata: ownedMetadata(mysql, name, { annotations: { 'kubernetes.io/service-account.name': name } }),
  };
}
