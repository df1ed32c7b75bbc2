/** Adds to the Protected condition what the comparison of the members shows about restores. */
import type { Mysql } from '../../../api/mysql.ts';
import type { ProtectionReason } from '../../../api/reasons.ts';
import { abbreviateList } from '../../../util/abbreviate-list.ts';
import type { Protection } from '../backup/facts-protected-condition.ts';
import { describeInexactTimes } from './desired-backup.ts';
import type { ComparisonFacts } from './facts.ts';
import { affectsRestores, type Divergence } from './facts-divergences.ts';

/** The reasons of a False condition that say less than a divergence does, or that one may have caused. */
const WEAKER: readonly ProtectionReason[] = ['TablesLeftOut', 'BackupOutdated'];
const MAX_LISTED = 3;

export function protectionWithComparison(
  { status, open }: ComparisonFacts,
  protection: Protection,
  mysql: Mysql,
): Protection {
  if (protection.holds === false && !WEAKER.includes(protection.reason)) return protection;
  const history = status?.divergences ?? [];
  const unsettled = history.filter(({ exactFrom }) => exactFrom === undefined);
  const last = unsettled.at(-1);
  if (last) {
    const times = unsettled.slice(-MAX_LISTED).map(describeInexactTimes);
    const message = [...new Set(times), remedyFor(last, mysql)].join(' ');
    return { ...protection, holds: false, reason: open ? 'MembersDiffer' : 'BackupOutdated', message };
  }
  if (protection.reason === 'BackupOutdated') return protection;
  const past = history.filter((one) => affectsRestores(one, protection.status ?? {}));
  const sentences = [
    ...past.slice(-MAX_LISTED).map(describeInexactTimes),
    ...(past.length > MAX_LISTED ? ['status.rowComparison.divergences has earlier periods.'] : []),
    ...whatIsNotCompared(mysql, protection),
  ];
  return { ...protection, message: [protection.message, ...sentences].join(' ') };
}

function remedyFor({ repairedAt, repeats }: Divergence, { metadata, spec }: Mysql): string {
  if (spec.size === 0) return 'Keep the volumes, and raise spec.size for a new backup.';
  if (!repeats)
    return repairedAt
      ? 'The members are repaired, and the next backup is due now.'
      : 'A backup of the primary follows. Protected returns with the first backup after the members are repaired: see the Ready condition.';
  const first = repairedAt ? 'Remove the cause' : 'Follow the Ready condition';
  return `This has happened repeatedly, so the operator starts no more backups for it. ${first}, and then wait for the schedule or run kubectl mysql backup ${metadata.name}.`;
}

/** Returns sentences on the rows that no second copy checks. */
function whatIsNotCompared({ spec }: Mysql, { status, reason }: Protection): string[] {
  const { timePercent, acceptedTables = [] } = spec.rowComparison ?? {};
  if (spec.size > 1 && timePercent !== 0)
    return acceptedTables.length > 0
      ? [
          `A restore may have other rows in ${abbreviateList(acceptedTables.slice(0, MAX_LISTED), acceptedTables.length)}, which spec.rowComparison.acceptedTables accepts.`,
        ]
      : [];
  // The reason NotCompared has its own words for the last comparison.
  if (spec.size === 0 || (reason === 'NotCompared' && status?.notCompared)) return [];
  if (status?.lastCompared) return [`A restore last equalled the live data at ${status.lastCompared.time}.`];
  const remedy = spec.backup?.compareRows ? ' yet' : ': set spec.backup.verify and spec.backup.compareRows';
  return [`No restore has been compared with the live data${remedy}.`];
}
