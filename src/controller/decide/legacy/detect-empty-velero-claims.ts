/**
 * Detects empty volume claims that were created in place of those that Velero should have restored.
 *
 * Legacy (data of ab5f151): Velero backups taken under that release contain the StatefulSet, whose controller
 * can create empty claims before the real ones are restored, so the reconciler then waits for the user.
 */
import { isFromVelero, RESTORE_LABEL } from '../../../api/velero-labels.ts';
import type { Rule } from '../rule-types.ts';
import { createdAt, joinedObjectNames, waitingForVeleroConclusion } from '../velero-wait-message.ts';

export const emptyVeleroClaims: Rule = (facts) => {
  const { mysql, claims, children } = facts.observed;
  const set = children.statefulSet;
  // Ignore a StatefulSet from an earlier Velero restore, because the claims that it created may have data by
  // now.
  if (!set || set.metadata.labels?.[RESTORE_LABEL] !== mysql.metadata.labels?.[RESTORE_LABEL])
    return undefined;
  const made = claims.filter((claim) => !isFromVelero(claim) && createdAt(claim) >= createdAt(set));
  if (made.length === 0) return undefined;
  return waitingForVeleroConclusion(
    facts,
    `The StatefulSet was restored before ${joinedObjectNames(made)}, and has made empty volumes instead. Delete it and ` +
      'these claims, and restore again without StatefulSets. To go on and lose what only the original volumes hold',
  );
};
