/**
 * Decides when the requests that users make by annotation are complete, and records them as used (see
 * facts/annotation-requests.ts).
 */

import { type Requests, withUnusedSuffix } from '../../api/consent-annotations.ts';
import { isSourceDeclaredLost } from '../../api/follower-promotion.ts';
import { isPromoted } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { identityOf } from '../../kubernetes/client-interface.ts';
import type { Action } from '../actions/action.ts';
import { objectOf } from '../actions/kubernetes-writes.ts';
import { isCommand } from '../actions/member-commands.ts';
import { withRequestsMarkedDone } from '../facts/annotation-requests.ts';
import type { Facts } from '../facts/facts.ts';
import { isRequestServed } from '../facts/rebuild-eligibility.ts';
import { followConfigMapEntries } from '../features/follow/desired.ts';
import { canRemoveUnloggedAcceptance } from './unsafe-settings.ts';

/** Returns the new value of status.requests, with the completed requests marked as done. */
export function withCompletedRequests(facts: Facts): Requests {
  const { group, online, rebuildRequest, differing, requests, size, sizeBeforeStop, observed } = facts;
  if (requests.present.length === 0) return requests;
  const rebuilt =
    isRequestServed(facts) || online.some((one) => one.name === rebuildRequest && !differing.includes(one));
  const awaitsPromotion =
    isSourceDeclaredLost(observed.mysql) && followConfigMapEntries(observed.mysql) !== undefined;
  const isAtRest = sizeBeforeStop !== undefined && (size === 0 || observed.sleepRecord !== undefined);
  return withRequestsMarkedDone(requests, [
    ...((group || isAtRest) && !awaitsPromotion ? [ANNOTATION.acceptDataLoss] : []),
    ...(isPromoted(observed.mysql) ? [ANNOTATION.acceptDifferences] : []),
    ...(canRemoveUnloggedAcceptance(facts) ? [ANNOTATION.acceptUnloggedWrites] : []),
    ...(rebuilt ? [ANNOTATION.rebuild] : []),
  ]);
}

/**
 * Returns a status sentence for each request annotation that is ignored because it may have been used before.
 * The operator does not remove such an annotation, because the tool that applied it would add it again.
 */
export const ignoredRequestWarnings = ({
  requests: { present, used },
  annotations,
}: Facts): readonly string[] =>
  present
    .filter(({ state }) => state === 'Ignored')
    .map(
      ({ annotation }) =>
        `The annotation ${annotation} is ignored, as it may be left over from an earlier request: remove it, also from the manifest.` +
        ` To ask again, set it to ${withUnusedSuffix(annotation, annotations[annotation] ?? '', used)}.`,
    );

/**
 * Returns the writes that copy the IDs of the request annotations seen so far from the status to each volume
 * claim, where they survive a loss of the status. A claim that one of the `others` actions writes is left for
 * the next reconcile, because a second write would conflict.
 */
export function copyUsedRequests({ observed }: Facts, others: readonly Action[]): readonly Action[] {
  const used = observed.mysql.status?.requests?.used.join();
  if (!used) return [];
  const written = others.flatMap((action) => (isCommand(action) ? [] : objectOf(action)));
  return observed.claims
    .filter(
      ({ metadata }) =>
        !metadata.deletionTimestamp && metadata.annotations?.[ANNOTATION.usedRequests] !== used,
    )
    .map((claim) => ({
      do: 'annotate' as const,
      target: identityOf('PersistentVolumeClaim', claim),
      annotations: { [ANNOTATION.usedRequests]: used },
    }))
    .filter((write) => !written.includes(objectOf(write)));
}
