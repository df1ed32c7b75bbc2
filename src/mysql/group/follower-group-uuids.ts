/**
 * Identifies a follower and its promotion by UUIDs, which never change (docs/adr/0033). A follower's group
 * name is a UUID of version 8, from which scripts/member/run.sh derives the server ids. The same UUID with
 * version 9 is used in the GTID of the one transaction that promotes the follower
 * (src/agent/tasks/follow/promotion.ts).
 */
import { hash } from 'node:crypto';
import { type GtidSet, has } from '../gtid.ts';

/**
 * Derives a follower's group name from the Mysql's uid, because the source may have the same namespace and
 * name. If both had the same group name, MySQL would silently skip transactions.
 */
export function followerGroupName(uid: string): string {
  const hex = hash('sha256', uid, 'hex');
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-8${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}

export const isFollowerGroup = (groupName: string | undefined): boolean =>
  /^[0-9a-f]{8}-[0-9a-f]{4}-8/.test(groupName ?? '');

export const promotionGtidUuid = (groupName: string): string =>
  `${groupName.slice(0, 14)}9${groupName.slice(15)}`;

export const hasPromotion = (data: GtidSet, groupName: string): boolean =>
  has(data, promotionGtidUuid(groupName), 1);

const PROMOTION_SOURCE = /^[0-9a-f]{8}-[0-9a-f]{4}-9[0-9a-f]{3}-8[0-9a-f]{3}-[0-9a-f]{12}$/;

/**
 * Returns the GTIDs in the set that mark the promotion of a follower. Each is the only transaction of a UUID
 * of version 9. Such a UUID with a second transaction is a group name that happens to look alike, and is
 * skipped.
 */
export const promotionsIn = (data: GtidSet): GtidSet =>
  new Map([...data].filter(([source]) => PROMOTION_SOURCE.test(source) && !has(data, source, 2)));

/** The group's name in the shared my.cnf, if the Mysql was created with spec.follow. */
export function followerGroupIn(myCnf: string): string | undefined {
  const name = /^\w*group_replication_group_name = (\S+)$/m.exec(myCnf)?.[1];
  return isFollowerGroup(name) ? name : undefined;
}
