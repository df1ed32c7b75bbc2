/** The identity with which an elected primary moves the role labels (docs/adr/0027). No pod runs as it, so a user's serviceAccountName gains nothing. */
import type { Secret, ServiceAccount } from 'kubernetes-types/core/v1.d.ts';
import type { Role, RoleBinding } from 'kubernetes-types/rbac/v1.d.ts';
import type { Named } from '../../../api/live.ts';
import type { Mysql } from '../../../api/mysql.ts';
import { agentName, GROUP, PLURAL, podName } from '../../../api/names.ts';
import { ownedMetadata } from '../../desired/owner.ts';
import type { Membership } from '../../desired/settings.ts';

const RBAC = 'rbac.authorization.k8s.io';

const metadataOf = (mysql: Mysql): Named['metadata'] => ownedMetadata(mysql, agentName(mysql.metadata.name));

export const agentAccount = (mysql: Mysql): Named<ServiceAccount> => ({
  apiVersion: 'v1',
  kind: 'ServiceAccount',
  metadata: metadataOf(mysql),
  automountServiceAccountToken: false,
});

/** An agent that may not read its own pod moves no label, in any release. So the Role leaves out the members that were declared lost. */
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
      // a rule without names covers all pods
      ...(pods.length > 0
        ? [{ apiGroups: [''], resources: ['pods'], resourceNames: pods, verbs: ['get', 'patch'] }]
        : []),
      // for spec.paused
      { apiGroups: [GROUP], resources: [PLURAL], resourceNames: [name], verbs: ['get'] },
    ],
  };
}

export function agentRoleBinding(mysql: Mysql): Named<RoleBinding> {
  const metadata = metadataOf(mysql);
  const { name, namespace } = metadata;
  return {
    apiVersion: `${RBAC}/v1`,
    kind: 'RoleBinding',
    metadata,
    roleRef: { apiGroup: RBAC, kind: 'Role', name },
    subjects: [{ kind: 'ServiceAccount', name, namespace }],
  };
}

/** Kubernetes fills it in. A projected token can only be that of the pod's own account. */
export function agentToken(mysql: Mysql): Named<Secret> {
  const name = agentName(mysql.metadata.name);
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/service-account-token',
    metadata: ownedMetadata(mysql, name, { annotations: { 'kubernetes.io/service-account.name': name } }),
  };
}
