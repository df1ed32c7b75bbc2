/** Computes the resource limits that a Mysql's auxiliary pods need under a ResourceQuota. */

import type { MysqlSpec } from '../../api/mysql.ts';

/**
 * Returns CPU and ephemeral storage limits for an auxiliary pod, each only if the members set that resource
 * too. A quota rejects a pod that omits a limit which it counts.
 */
export function quotaLimits({ resources: members }: MysqlSpec, cpu: string): Record<string, string> {
  const disk = 'ephemeral-storage';
  const hasDisk = members?.requests?.[disk] !== undefined || members?.limits?.[disk] !== undefined;
  return { ...(members?.limits?.cpu !== undefined && { cpu }), ...(hasDisk && { [disk]: '64Mi' }) };
}
