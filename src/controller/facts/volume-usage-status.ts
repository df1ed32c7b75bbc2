/** Derives `status.storage`: how full the volumes are, and how their expansion is going. */

import type { PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../../api/kubernetes-object.ts';
import type { Mysql, MysqlStatus } from '../../api/mysql.ts';
import { specSize } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import type { BinlogHoldReason } from '../../mysql/agent-protocol/volume-settings-and-usage-codecs.ts';
import { NEARLY_FULL_PERCENT, type Usage, usageIn } from '../../mysql/report/volume-usage.ts';
import {
  bytesOf,
  capacityOf,
  isExpanding,
  largest,
  memberReportForClaim,
  requestOf,
} from '../desired/volume-size.ts';
import type { Observed } from '../observe/observed.ts';

type Storage = NonNullable<MysqlStatus['storage']>;
type MemberUsage = NonNullable<Storage['members']>[number];

/**
 * The time after which a volume expansion counts as stuck. Many storage drivers report errors only in Events.
 */
const STUCK_AFTER_MS = 600_000;

const BINLOG_HOLD_MESSAGES: Readonly<Record<BinlogHoldReason, string>> = {
  retention: 'your own retention setting applies',
  archive: 'they are not archived yet',
  recovery: 'a joining member may need them',
  version: 'this version cannot clone, so new members need them',
  refused: "the server refuses to purge them (see the pod's log)",
};

/** Returns `status.storage` for the members with these names, or undefined if it would be empty. */
export function storageOf(
  { mysql, claims, reports, at }: Observed,
  names: readonly string[],
): Storage | undefined {
  const before = mysql.status?.storage;
  const members = names.flatMap((name) => {
    const usage = usageIn(reports.find((report) => report.name === name));
    return usage ? memberUsage(name, usage) : (before?.members?.find((one) => one.name === name) ?? []);
  });
  const size = largest(specSize(mysql), ...claims.map(capacityOf));
  const expanding = claims.filter(
    (claim) => isExpanding(claim) && memberReportForClaim(mysql, claim, reports),
  );
  const expandingSince = expanding.length > 0 ? (before?.expandingSince ?? timestamp(at)) : undefined;
  const isStuck = at.getTime() - millisOf(expandingSince) > STUCK_AFTER_MS;
  const [trouble] = expanding.flatMap((claim) => expansionTrouble(claim, isStuck) ?? []);
  const warning = [nearlyFull(members, expansionAdvice(mysql, size, expanding.length > 0)), trouble]
    .filter(Boolean)
    .join(' ');
  const storage: Storage = {
    ...(size === specSize(mysql) ? {} : { size }),
    ...(members.length > 0 ? { members } : {}),
    ...(expandingSince ? { expandingSince } : {}),
    ...(warning ? { warning } : {}),
  };
  return Object.keys(storage).length > 0 ? storage : undefined;
}

function memberUsage(name: string, { usedPercent, binlogPercent, held }: Usage): MemberUsage {
  // Explain retained binary logs only on a nearly full volume. Otherwise a short delay in purging is not
  // worth a status write.
  const why = held && usedPercent >= NEARLY_FULL_PERCENT ? BINLOG_HOLD_MESSAGES[held] : undefined;
  return {
    name,
    usedPercent,
    binlogPercent,
    ...(why ? { message: `Binary logs are kept because ${why}.` } : {}),
  };
}

function nearlyFull(members: readonly MemberUsage[], advice: string): string | undefined {
  const [fullest] = members.toSorted((a, b) => b.usedPercent - a.usedPercent);
  if (!fullest || fullest.usedPercent < NEARLY_FULL_PERCENT) return undefined;
  return [`The volume of ${fullest.name} is ${fullest.usedPercent}% full.`, fullest.message, advice]
    .filter(Boolean)
    .join(' ');
}

function expansionAdvice({ spec }: Mysql, size: string, isUnderWay: boolean): string {
  const maxSize = spec.storage?.maxSize;
  if (isUnderWay) return 'An expansion is pending.';
  if (maxSize === undefined) return `Raise spec.storage.size above ${size}, or set spec.storage.maxSize.`;
  return bytesOf(size) >= bytesOf(maxSize)
    ? `Raise spec.storage.maxSize above ${size}.`
    : 'It grows if its StorageClass allows expansion; if not, remove spec.storage.maxSize and restore into a larger Mysql, or drop data that you no longer need.';
}

/**
 * Describes a failed or stuck expansion. The driver's message is omitted because it often contains a request
 * ID, and each new ID would cause a status write and an Event.
 */
function expansionTrouble(claim: Live<PersistentVolumeClaim>, isStuck: boolean): string | undefined {
  const { conditions = [], allocatedResourceStatuses } = claim.status ?? {};
  const states = [
    allocatedResourceStatuses?.storage ?? '',
    ...conditions.filter(({ status }) => status === 'True').map(({ type }) => type),
  ];
  const subject = `The expansion of ${claim.metadata.name} to ${requestOf(claim)}`;
  const advice = `see kubectl describe pvc ${claim.metadata.name}`;
  const failure = states.find((state) => /Resize(Error|Failed|Infeasible)$/.test(state));
  if (failure) return `${subject} has failed (${failure}): ${advice}.`;
  if (!isStuck) return undefined;
  return states.includes('FileSystemResizePending')
    ? `${subject} waits for a restart: delete its pod.`
    : `${subject} has not finished within ten minutes: ${advice}.`;
}
