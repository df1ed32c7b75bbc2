/**
 * Determines which of the user's request annotations, such as a rebuild, are valid. GitOps tools and restores
 * bring back annotations that were meant for an earlier failure. The status therefore records each value that
 * was used, and the volume claims keep a copy in case the status is lost.
 */

import {
  REQUESTS,
  type RequestRecord,
  type Requests,
  recordedRequest,
  requestId,
} from '../../api/consent-annotations.ts';
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { millisOf } from '../../api/timestamp.ts';
import type { Observed } from '../observe/observed.ts';

const MAX_USED_IDS = 100;
/** The field managers of the kubectl commands that edit an object directly instead of applying a manifest. */
const IMPERATIVE: readonly string[] = ['kubectl-annotate', 'kubectl-edit', 'kubectl-patch'];

export function requestsOf({ mysql, claims, at }: Observed): Requests {
  const known = mysql.status?.requests?.used ?? [];
  const copied = claims.flatMap(
    ({ metadata }) => metadata.annotations?.[ANNOTATION.usedRequests]?.split(',') ?? [],
  );
  // The volume claims carry a copy of the IDs of used requests. Merge it in every reconcile, because a
  // restore may create the claims after the first status write.
  const used = [...copied.filter((id) => !known.includes(id)), ...known];
  const present = REQUESTS.flatMap((annotation): RequestRecord[] => {
    const value = mysql.metadata.annotations?.[annotation];
    if (value === undefined) return [];
    const recorded = recordedRequest(mysql, annotation);
    if (recorded) return [isInherited(recorded, mysql) ? { ...recorded, state: 'Ignored' } : recorded];
    const id = requestId(annotation, value);
    const state = isFresh(mysql, annotation, used.includes(id)) ? 'Open' : 'Ignored';
    return [{ annotation, id, state, since: at.toISOString() }];
  });
  return { present, used: [...new Set([...used, ...present.map(({ id }) => id)])].slice(-MAX_USED_IDS) };
}

/** True if the record is older than the Mysql, which happens when a restore includes the status. */
const isInherited = ({ since }: RequestRecord, { metadata }: Mysql): boolean =>
  millisOf(since) < millisOf(metadata.creationTimestamp);

/**
 * True if the annotation counts as a new request. There are two tests: its value has not been used, and an
 * existing status shows that it was absent before. An annotation that was set directly with kubectl must pass
 * one test, and any other must pass both.
 */
function isFresh(mysql: Mysql, key: string, isUsed: boolean): boolean {
  const wasAbsent = (mysql.status?.observedGeneration ?? 0) > 0;
  return isImperative(mysql, key) ? wasAbsent || !isUsed : wasAbsent && !isUsed;
}

interface OwnedFields {
  readonly 'f:metadata'?: { readonly 'f:annotations'?: Readonly<Record<string, unknown>> };
}

/**
 * True if the annotation was set by kubectl annotate, edit or patch since the Mysql was created. The time
 * matters because Velero restores managed fields with their old timestamps.
 */
const isImperative = ({ metadata: { managedFields = [], creationTimestamp } }: Mysql, key: string): boolean =>
  managedFields.some(
    ({ manager = '', time, fieldsV1 }) =>
      IMPERATIVE.includes(manager) &&
      millisOf(time) >= millisOf(creationTimestamp) &&
      (fieldsV1 as OwnedFields | undefined)?.['f:metadata']?.['f:annotations']?.[`f:${key}`] !== undefined,
  );

export const withRequestsMarkedDone = ({ present, used }: Requests, keys: readonly string[]): Requests => ({
  present: present.map((one) =>
    one.state === 'Open' && keys.includes(one.annotation) ? { ...one, state: 'Done' } : one,
  ),
  used,
});

/**
 * Removes the annotations of done and ignored requests from the observed Mysql, so that no later stage acts
 * on them.
 */
export function withOpenRequests(observed: Observed, { present }: Requests): Observed {
  const closed = present.filter(({ state }) => state !== 'Open').map(({ annotation }) => annotation);
  if (closed.length === 0) return observed;
  const { mysql } = observed;
  const annotations = Object.fromEntries(
    Object.entries(mysql.metadata.annotations ?? {}).filter(([key]) => !closed.includes(key)),
  );
  return { ...observed, mysql: { ...mysql, metadata: { ...mysql.metadata, annotations } } };
}
