/** Detects edits of a Mysql that have not been reconciled. */

import { recordedRequest } from '../../api/consent-annotations.ts';
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';

/** Returns a reason if the spec or a request annotation is waiting for the reconciler. */
export function unreconciledEdit(mysql: Mysql): string | undefined {
  const { metadata, status } = mysql;
  const { generation, annotations = {} } = metadata;
  if (status?.observedGeneration !== generation) return 'its spec has not been reconciled';
  return [ANNOTATION.rebuild, ANNOTATION.acceptDataLoss, ANNOTATION.wake].some(
    (key) => key in annotations && recordedRequest(mysql, key)?.state !== 'Ignored',
  )
    ? 'an annotation waits'
    : undefined;
}
