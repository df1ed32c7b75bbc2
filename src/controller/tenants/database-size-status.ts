/**
 * Derives `status.size` of a MysqlDatabase. Every status write causes an event, so small changes of the size
 * are ignored.
 */
import type { MysqlDatabaseStatus } from '../../api/database.ts';
import type { TenantOutcome } from '../../mysql/tenants/tenants-interface.ts';

/** The fraction by which the size must change before the status is updated. It exceeds the rounding error. */
const TOLERANCE = 0.1;

const twoDigits = (value: number): number => Number(value.toPrecision(2));
const quantityOf = (mib: number): string =>
  mib < 1024 ? `${twoDigits(Math.ceil(mib))}Mi` : `${twoDigits(mib / 1024)}Gi`;
const mibOf = (quantity: string): number =>
  Number.parseFloat(quantity) * (quantity.endsWith('Gi') ? 1024 : 1);

export function sizeStatus(
  { users, bytes }: TenantOutcome,
  before: string | undefined,
): Pick<MysqlDatabaseStatus, 'size'> {
  if (bytes === undefined) return before && users.length > 0 ? { size: before } : {};
  const mib = bytes / 2 ** 20;
  const isClose = before && Math.abs(mibOf(before) - mib) <= Math.max(1, mib * TOLERANCE);
  return { size: isClose ? before : quantityOf(mib) };
}
