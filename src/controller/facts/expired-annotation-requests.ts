/**
 * Finds the user's pending request annotations that have expired. A request expires when the situation has
 * changed so that it would destroy other data than the user had in mind.
 */

import { REQUESTS, type RequestKey, recordedRequest } from '../../api/consent-annotations.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { ANNOTATION, LOST_SOURCE } from '../../api/object-names-labels-and-ports.ts';
import { millisOf } from '../../api/timestamp.ts';
import type { Group } from '../../mysql/group/group-from-majority-view.ts';
import type { Follow } from '../features/follow/facts.ts';
import type { Observed } from '../observe/observed.ts';
import { isErrant, type MemberView } from './member-view.ts';
import type { Claim } from './volume-claims-and-lost-members.ts';

interface ExpiryInput {
  readonly observed: Observed;
  readonly spec: MysqlSpec;
  readonly group: Group | undefined;
  readonly members: readonly MemberView[];
  readonly claims: readonly Claim[];
  readonly follow: Follow | undefined;
  readonly acceptance: readonly string[] | undefined;
  readonly rebuildRequest: string | undefined;
}

type ExpiryCheck = (facts: ExpiryInput, sinceMs: number) => boolean;

/**
 * True if a new outage has begun since the user accepted, in one annotation, the loss of a follower's source
 * and of some members. That annotation stays until the follower is promoted, so it must expire here, or it
 * would also give up those members' data in the new outage.
 */
const isAnotherOutage: ExpiryCheck = ({ group, acceptance = [], observed }) =>
  !group &&
  observed.mysql.status?.primary !== undefined &&
  acceptance.length > 1 &&
  acceptance.includes(LOST_SOURCE);

/**
 * True if replication from a follower's source runs again after the user declared that source lost, which
 * makes the declaration expire. This is checked only while `spec.readOnly` or `spec.paused` delays the
 * promotion, which otherwise happens at once.
 */
const isSourceBack: ExpiryCheck = ({ spec, follow, observed }) =>
  Boolean(spec.readOnly || spec.paused) &&
  follow?.channel?.state === 'running' &&
  observed.mysql.status?.follow?.channel !== 'Running';

const isPromotionCancelled: ExpiryCheck = ({ spec, observed }) =>
  !spec.follow?.promote && observed.mysql.status?.follow?.comparison !== undefined;

const isAnotherVolume: ExpiryCheck = ({ claims, rebuildRequest }, sinceMs) =>
  claims.some(({ name, createdAt }) => name === rebuildRequest && createdAt > sinceMs);

const isErrantAgain: ExpiryCheck = ({ members, rebuildRequest }, sinceMs) =>
  members.some(
    (view) => view.name === rebuildRequest && isErrant(view) && (view.report?.clonedAt ?? 0) > sinceMs,
  );

const EXPIRY_CHECKS: Readonly<Record<RequestKey, readonly ExpiryCheck[]>> = {
  [ANNOTATION.acceptDataLoss]: [isAnotherOutage, isSourceBack],
  [ANNOTATION.acceptDifferences]: [isPromotionCancelled],
  [ANNOTATION.acceptUnloggedWrites]: [],
  [ANNOTATION.rebuild]: [isAnotherVolume, isErrantAgain],
};

export const expiredRequests = (facts: ExpiryInput): readonly RequestKey[] =>
  REQUESTS.filter((key) => {
    const record = recordedRequest(facts.observed.mysql, key);
    return record && EXPIRY_CHECKS[key].some((hasExpired) => hasExpired(facts, millisOf(record.since)));
  });
