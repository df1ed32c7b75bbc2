/**
 * Computes the size of the members' volumes: spec.storage.size, or the size to which they have grown
 * automatically, up to spec.storage.maxSize.
 */

import type { PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { specSize } from '../../api/mysql.ts';
import { parsePodName, podName } from '../../api/object-names-labels-and-ports.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import type { MemberReport } from '../../mysql/members-interface.ts';
import { NEARLY_FULL_PERCENT, usageIn } from '../../mysql/report/volume-usage.ts';

type Claim = Live<PersistentVolumeClaim>;
type Size = string | number | undefined;

const GIB = 2 ** 30;
/**
 * The factor by which a nearly full volume grows. It is large because some providers allow only a few
 * expansions a day.
 */
const GROWTH_FACTOR = 1.5;
/**
 * The minimum fraction of a volume that its file system offers. If a member reports a smaller size, its
 * measurement is from before the last expansion.
 */
const MIN_USABLE_FRACTION = 0.8;

export const bytesOf = (size: Size): number => quantity(size ?? 0) ?? 0;
export const requestOf = (claim: Claim): Size => claim.spec?.resources?.requests?.storage;
export const capacityOf = (claim: Claim): Size => claim.status?.capacity?.storage;

/** Returns the largest of the quantities, and the first of them if several are equal. */
export const largest = (...sizes: readonly Size[]): string =>
  `${sizes.reduce((max, size) => (bytesOf(size) > bytesOf(max) ? size : max), 0)}`;

export const isExpanding = (claim: Claim): boolean =>
  capacityOf(claim) !== undefined && bytesOf(requestOf(claim)) > bytesOf(capacityOf(claim));

/**
 * Returns the report of the member that uses the claim, or undefined if no pod runs on it. The expansion of
 * an unused claim cannot finish, because a file system grows only while it is mounted.
 */
export function memberReportForClaim(
  mysql: Mysql,
  claim: Claim,
  reports: readonly MemberReport[],
): MemberReport | undefined {
  const ordinal = parsePodName(claim.metadata.name)?.ordinal;
  return reports.find(({ name }) => ordinal !== undefined && name === podName(mysql.metadata.name, ordinal));
}

/**
 * Clamps `size` between spec.storage.size and spec.storage.maxSize. Without maxSize, the result is
 * spec.storage.size.
 */
export function withinSpec(mysql: Mysql, size: Size): string {
  const max = mysql.spec.storage?.maxSize;
  return largest(specSize(mysql), bytesOf(size) > bytesOf(max) ? max : size);
}

/**
 * Returns the size to request for all claims, which is the same because all members hold the same data.
 * Earlier growth is read from the claims' own requests.
 */
export function volumeSize(mysql: Mysql, claims: readonly Claim[], reports: readonly MemberReport[]): string {
  const isPending = claims.some((claim) => isExpanding(claim) && memberReportForClaim(mysql, claim, reports));
  const needed = claims.map((claim) => {
    const usage = usageIn(memberReportForClaim(mysql, claim, reports));
    const has = bytesOf(capacityOf(claim));
    const isTooSmall =
      usage && usage.usedPercent >= NEARLY_FULL_PERCENT && usage.bytes >= has * MIN_USABLE_FRACTION;
    return isTooSmall && !isPending ? `${Math.ceil((has * GROWTH_FACTOR) / GIB)}Gi` : undefined;
  });
  return withinSpec(mysql, largest(...claims.map(requestOf), ...needed));
}
