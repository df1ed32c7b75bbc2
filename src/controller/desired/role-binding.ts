/** Builds the RoleBinding of the members' agents, and that of a MysqlSource's pod. */
import type { RoleBinding } from 'kubernetes-types/rbac/v1.d.ts';
import type { Named } from '../../api/kubernetes-object.ts';

export const RBAC = 'rbac.authorization.k8s.io';

/**
 * Returns a RoleBinding that grants a Role to a ServiceAccount. The RoleBinding, the Role and the
 * ServiceAccount are all named `metadata.name`.
 */
export function sameNameRoleBinding(metadata: Named['metadata']): Named<RoleBinding> {
  const { name, namespace } = metadata;
  return {
    apiVersion: `${RBAC}/v1`,
    kind: 'RoleBinding',
    metadata,
    roleRef: { apiGroup: RBAC, kind: 'Role', name },
    subjects: [{ kind: 'ServiceAccount', name, namespace }],
  };
}
