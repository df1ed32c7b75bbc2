/** How large the members' volumes are to be: spec.storage.size, or what they have grown to within spec.storage.maxSize. */

import type { PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../../api/live.ts';
import type { Mysql } from '../../api/mysql.ts';
import { specSize } from '../../api/mysql.ts';
import { parsePodName, podName } from '../../api/names.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import type { MemberReport } from '../../mysql/members.ts';
import { NEARLY_FULL, usageIn } from '../../mysql/report/usage.ts';

type Claim = Live<PersistentVolumeClaim>;
type Size = string | number | undefined;

const GIB = 2 ** 30;
/** Large steps, as some providers allow only a few expansions a day. */
const GROWTH = 1.5;
/** A file system offers at least this part of its volume. A member that reports less has measured before the last expansion. */
const USABLE = 0.8;

export const bytesOf = (size: Size): number => quantity(size ?? 0) ?? 0;
export const requestOf = (claim: Claim): Size => claim.spec?.resources?.requests?.storage;
export const capacityOf = (claim: Claim): Size => claim.status?.capacity?.storage;

/** Of equal ones, the first. */
export const largest = (...sizes: readonly Size[]): string =>
  `${sizes.reduce((most, size) => (bytesOf(size) > bytesOf(most) ? size : most), 0)}`;

export const isExpanding = (claim: Claim): boolean =>
  capacityOf(claim) !== undefined && bytesOf(requestOf(claim)) > bytesOf(capacityOf(claim));

/** Undefined while no pod runs on it. The expansion of such a claim cannot end, as a file system grows only when it is mounted. */
export function reportOn(
  mysql: Mysql,
  claim: Claim,
  reports: readonly MemberReport[],
): MemberReport | undefined {
  const ordinal = parsePodName(claim.metadata.name)?.ordinal;
  return reports.find(({ name }) => ordinal !== undefined && name === podName(mysql.metadata.name, ordinal));
}

/** `size`, but at least spec.storage.size, and beyond that at most maxSize. */
export function withinSpec(mysql: Mysql, size: Size): string {
  const most = mysql.spec.storage?.maxSize;
  return largest(specSize(mysql), bytesOf(size) > bytesOf(most) ? most : size);
}

/** One size for all claims, since all members hold the same data. The claims themselves remember how far they have grown. */
export function volumeSize(mysql: Mysql, claims: readonly Claim[], reports: readonly MemberReport[]): string {
  const isPending = claims.some((claim) => isExpanding(claim) && reportOn(mysql, claim, reports));
  const needed = claims.map((claim) => {
    const usage = usageIn(reportOn(mysql, claim, reports));
    const has = bytesOf(capacityOf(claim));
    const isTooSmall = usage && usage.usedPercent >= NEARLY_FULL && usage.bytes >= has * USABLE;
    return isTooSmall && !isPending ? `${Math.ceil((has * GROWTH) / GIB)}Gi` : undefined;
  });
  return withinSpec(mysql, largest(...claims.map(requestOf), ...needed));
}
