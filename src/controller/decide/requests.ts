/** When the user's requests have done their work, and what is kept of them (facts/requests.ts). */
import { isPromoted } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/names.ts';
import { isSourceDeclaredLost } from '../../api/promotion.ts';
import { type Requests, unusedValue } from '../../api/requests.ts';
import { identityOf } from '../../kubernetes/cluster.ts';
import type { Action } from '../actions/action.ts';
import { isCommand } from '../actions/commands.ts';
import { objectOf } from '../actions/writes.ts';
import type { Facts } from '../facts/facts.ts';
import { isRequestServed } from '../facts/rebuilds.ts';
import { withDone } from '../facts/requests.ts';
import { followKeys } from '../features/follow/desired.ts';
import { isAcceptanceOver } from './unsafe.ts';

/** For the status. */
export function requestsAfter(facts: Facts): Requests {
  const { group, online, rebuildRequest, differing, requests, size, sizeBeforeStop, observed } = facts;
  if (requests.present.length === 0) return requests;
  const rebuilt =
    isRequestServed(facts) || online.some((one) => one.name === rebuildRequest && !differing.includes(one));
  const awaitsPromotion = isSourceDeclaredLost(observed.mysql) && followKeys(observed.mysql) !== undefined;
  const isAtRest = sizeBeforeStop !== undefined && (size === 0 || observed.sleepNote !== undefined);
  return withDone(requests, [
    ...((group || isAtRest) && !awaitsPromotion ? [ANNOTATION.acceptDataLoss] : []),
    ...(isPromoted(observed.mysql) ? [ANNOTATION.acceptDifferences] : []),
    ...(isAcceptanceOver(facts) ? [ANNOTATION.acceptUnloggedWrites] : []),
    ...(rebuilt ? [ANNOTATION.rebuild] : []),
  ]);
}

/** An ignored annotation is not removed: whatever has applied it would do so again. */
export const requestNotes = ({ requests: { present, used }, annotations }: Facts): readonly string[] =>
  present
    .filter(({ state }) => state === 'Ignored')
    .map(
      ({ annotation }) =>
        `The annotation ${annotation} is ignored, as it may be from an earlier occasion: remove it, also from the manifest.` +
        ` To ask again, set it to ${unusedValue(annotation, annotations[annotation] ?? '', used)}.`,
    );

/** A claim that `others` write has its turn in the next reconcile, as a second write would conflict. */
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
