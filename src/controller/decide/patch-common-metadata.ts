/** Keeps spec.commonMetadata up to date on Secrets and volume claims. */

import { identityOf, type Kind, type Live } from '../../kubernetes/client-interface.ts';
import type { Action } from '../actions/action.ts';
import { isOurs } from '../desired/owner-references.ts';
import { metadataPatch, NEVER_PRUNED } from '../desired/secret-and-pvc-common-metadata.ts';
import type { Facts } from '../facts/facts.ts';

/**
 * A non-disruptive step that patches the labels and annotations of Secrets and volume claims. Other owned
 * objects get theirs through server-side apply.
 */
export function patchCommonMetadata({
  observed: { mysql, children, bindings, claims },
}: Facts): readonly Action[] {
  const patch = (kind: Kind, live: Live | undefined, own?: typeof NEVER_PRUNED): Action[] => {
    const marks = live && isOurs(mysql, live) && metadataPatch(mysql, live.metadata, own);
    return marks ? [{ do: 'patchMetadata', target: identityOf(kind, live), marks }] : [];
  };
  return [
    ...[children.secret, children.tls].flatMap((live) => patch('Secret', live, NEVER_PRUNED)),
    ...Object.values(bindings).flatMap((live) => patch('Secret', live)),
    ...claims.flatMap((live) => patch('PersistentVolumeClaim', live)),
  ];
}
