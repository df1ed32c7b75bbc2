/**
 * Builds the PodDisruptionBudget, which lets node drains evict one member at a time so that the others keep
 * their majority. The reconciler's own rollouts delete pods directly, and so bypass it.
 */
import type { PodDisruptionBudget } from 'kubernetes-types/policy/v1.d.ts';
import type { Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { disruptionBudgetName, selectorLabels } from '../../api/object-names-labels-and-ports.ts';
import { withoutDoorbell } from './exclude-doorbell-from-selectors.ts';
import { ownedMetadata } from './owner-references.ts';

export function disruptionBudget(mysql: Mysql): Named<PodDisruptionBudget> {
  const selector = { matchLabels: selectorLabels(mysql.metadata.name) };
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: ownedMetadata(mysql, disruptionBudgetName(mysql.metadata.name)),
    spec: { maxUnavailable: 1, selector: mysql.spec.sleep ? withoutDoorbell(selector) : selector },
  };
}
