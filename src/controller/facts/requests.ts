/**
 * Which of the user's requests hold. Git and restores bring back annotations that were meant for an earlier
 * failure, so the status records each value, and the volume claims keep a copy for a Mysql without a status.
 */
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/names.ts';
import {
  REQUESTS,
  type RequestRecord,
  type Requests,
  recordedRequest,
  requestId,
} from '../../api/requests.ts';
import { millisOf } from '../../api/timestamp.ts';
import type { Observed } from '../observe/observed.ts';

const MOST_USED = 100;
/** Field managers of the commands that apply no manifest. */
const IMPERATIVE: readonly string[] = ['kubectl-annotate', 'kubectl-edit', 'kubectl-patch'];

export function requestsOf({ mysql, claims, at }: Observed): Requests {
  const known = mysql.status?.requests?.used ?? [];
  const copied = claims.flatMap(
    ({ metadata }) => metadata.annotations?.[ANNOTATION.usedRequests]?.split(',') ?? [],
  );
  // a restore may bring the claims after the first status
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
  return { present, used: [...new Set([...used, ...present.map(({ id }) => id)])].slice(-MOST_USED) };
}

/** A restore can include the status. */
const isInherited = ({ since }: RequestRecord, { metadata }: Mysql): boolean =>
  millisOf(since) < millisOf(metadata.creationTimestamp);

/** Only a status shows that the annotation was not there before. */
function isFresh(mysql: Mysql, key: string, isUsed: boolean): boolean {
  const wasAbsent = (mysql.status?.observedGeneration ?? 0) > 0;
  return isImperative(mysql, key) ? wasAbsent || !isUsed : wasAbsent && !isUsed;
}

interface OwnedFields {
  readonly 'f:metadata'?: { readonly 'f:annotations'?: Readonly<Record<string, unknown>> };
}

/** Velero also restores managed fields, with their old times. */
const isImperative = ({ metadata: { managedFields = [], creationTimestamp } }: Mysql, key: string): boolean =>
  managedFields.some(
    ({ manager = '', time, fieldsV1 }) =>
      IMPERATIVE.includes(manager) &&
      millisOf(time) >= millisOf(creationTimestamp) &&
      (fieldsV1 as OwnedFields | undefined)?.['f:metadata']?.['f:annotations']?.[`f:${key}`] !== undefined,
  );

export const withDone = ({ present, used }: Requests, keys: readonly string[]): Requests => ({
  present: present.map((one) =>
    one.state === 'Open' && keys.includes(one.annotation) ? { ...one, state: 'Done' } : one,
  ),
  used,
});

/** No later stage sees an annotation that does not hold. */
export function withOpenRequests(observed: Observed, { present }: Requests): Observed {
  const closed = present.filter(({ state }) => state !== 'Open').map(({ annotation }) => annotation);
  if (closed.length === 0) return observed;
  const { mysql } = observed;
  const annotations = Object.fromEntries(
    Object.entries(mysql.metadata.annotations ?? {}).filter(([key]) => !closed.includes(key)),
  );
  return { ...observed, mysql: { ...mysql, metadata: { ...mysql.metadata, annotations } } };
}
