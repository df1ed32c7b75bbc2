/**
 * Determines whether writes may have bypassed the binary log, and whether the members' rows differ. Evidence
 * and differences stay in the status until they are cleared by a comparison that was requested after the last
 * such write.
 */
import { timestamp } from '../../../api/timestamp.ts';
import {
  type ComparisonRequest,
  comparisonRequest,
} from '../../../mysql/agent-protocol/unlogged-writes-codecs.ts';
import type { MemberView } from '../../facts/member-view.ts';
import type { Protection } from '../backup/facts-protected-condition.ts';
import { outdatedBySessionUntil } from './desired-detect-outdated-backup.ts';
import { type EvidenceVersion, evidenceVersionOf, type UnloggedInput } from './facts-evidence.ts';
import {
  comparerOf,
  comparisonOf,
  type Difference,
  differencesOfPresentMembers,
  type MemberComparison,
  unreadMembers,
} from './facts-member-row-comparison.ts';
import type { Indicator, UnloggedStatus } from './facts-new-evidence.ts';
import { deferralMessage } from './facts-recurring-evidence.ts';

export interface UnloggedWriteFacts {
  readonly status: UnloggedStatus | undefined;
  /** True if the members of a group may have different rows, or are known to. */
  readonly isSuspected: boolean;
  readonly signs: readonly Indicator[];
  readonly openOn: readonly string[];
  /**
   * The time until which comparisons and backups are deferred, because evidence of unlogged writes keeps
   * recurring. Until then, new evidence causes neither of them, and no comparison clears it.
   */
  readonly deferredUntil: string | undefined;
  /** The recorded row differences of the members that currently exist. */
  readonly differences: readonly Difference[];
  /** The members whose rows are known to differ from those of the current primary. */
  readonly differing: readonly MemberView[];
  /** The member whose agent runs the comparison, or would run it if one were needed. */
  readonly comparer: MemberView | undefined;
  readonly progress: MemberComparison['progress'];
  /** Why the members cannot be compared, if they cannot. */
  readonly obstacle: string | undefined;
  /** The members on which the query for evidence of unlogged writes timed out. */
  readonly unread: readonly MemberView[];
}

export function unloggedWriteFactsOf(input: UnloggedInput): UnloggedWriteFacts {
  const { observed, members, primary, size, settings } = input;
  const before = observed.mysql.status?.unloggedWrites ?? {};
  const comparer = comparerOf(input, before);
  const evidenceVersion = evidenceVersionOf(input, before, comparer !== undefined);
  const comparison = comparisonOf(input, before, evidenceVersion, comparer);
  const { request, recorded, obstacle } = comparison;

  const differences = differencesOfPresentMembers(recorded, input);
  const isWaived = settings.isAccepted && obstacle !== undefined && differences.length === 0;
  const isCleared = evidenceVersion.state === 'quiet' && (comparison.state === 'equal' || isWaived);
  const signs = isCleared ? [] : evidenceVersion.indicators;
  const isSuspected = size > 1 && (signs.length > 0 || differences.length > 0);
  return {
    status: statusOf(evidenceVersion, {
      signs,
      request: isSuspected ? request : undefined,
      recorded,
      leftOut: comparison.state === 'equal' ? volumesBesides(comparison, input) : evidenceVersion.away,
      backupAfter: backupAfterOf(before, evidenceVersion, { signs, isSuspected, differences }, observed.at),
    }),
    isSuspected,
    signs,
    openOn: evidenceVersion.openOn,
    deferredUntil: evidenceVersion.series?.deferredUntil,
    differences,
    differing: members.filter((member) =>
      differences.some(({ name, from }) => name === member.name && from === primary?.name),
    ),
    comparer,
    progress: comparison.progress,
    obstacle,
    unread: unreadMembers(input),
  };
}

/**
 * Returns the time after which a backup must start to contain the unlogged writes. It is set once those
 * writes have stopped and it is known which member has the rows.
 */
function backupAfterOf(
  before: UnloggedStatus,
  evidenceVersion: EvidenceVersion,
  { signs, isSuspected, differences }: Pick<UnloggedWriteFacts, 'signs' | 'isSuspected' | 'differences'>,
  at: Date,
): string | undefined {
  const hasEnded = signs.length === 0 && before.signs !== undefined;
  const kept = evidenceVersion.isNew || hasEnded ? undefined : before.backupAfter;
  const canBackUp = evidenceVersion.openOn.length === 0 && (!isSuspected || differences.length > 0);
  return kept ?? (evidenceVersion.number > 0 && canBackUp ? timestamp(at) : undefined);
}

interface Findings {
  readonly signs: Indicator[];
  readonly request: ComparisonRequest | undefined;
  readonly recorded: Difference[];
  readonly leftOut: string[];
  readonly backupAfter: string | undefined;
}

function statusOf(
  { marks, openOn, number: evidenceVersion, series }: EvidenceVersion,
  { signs, request, recorded, leftOut, backupAfter }: Findings,
): UnloggedStatus | undefined {
  const status = {
    ...(marks.length > 0 && { marks: [...marks] }),
    ...(signs.length > 0 && { signs }),
    ...(openOn.length > 0 && { openOn: [...openOn] }),
    ...(evidenceVersion > 0 && { round: evidenceVersion }),
    ...(series && { series }),
    ...(request && { request: comparisonRequest.write(request) }),
    ...(recorded.length > 0 && { differences: recorded }),
    ...(leftOut.length > 0 && { leftOut }),
    ...(backupAfter && { backupAfter }),
  };
  return Object.keys(status).length > 0 ? status : undefined;
}

/**
 * Returns the members that have a volume but were not compared. After a scale-down, such a volume may lack
 * rows on which the other members agree, and GTIDs would not reveal that.
 */
const volumesBesides = ({ compared = [] }: MemberComparison, { claims }: UnloggedInput): string[] =>
  claims
    .map(({ name }) => name)
    .filter((name) => !compared.some((member) => member.name === name))
    .sort();

/**
 * Sets the Protected condition to False after suspected unlogged writes. The binlog archive lacks such
 * writes, so only a later backup contains them.
 */
export function protectionWithUnloggedWrites(
  { status, isSuspected, openOn, deferredUntil }: UnloggedWriteFacts,
  protection: Protection,
): Protection {
  if (protection.holds === false && protection.reason !== 'TablesLeftOut') return protection;
  if (isSuspected || openOn.length > 0 || deferredUntil)
    return {
      ...protection,
      holds: false,
      reason: 'UnloggedWrites',
      message: [
        'Writes may have bypassed the binary log, so a restore may lack them. A backup follows once they have ended and the members agree.',
        ...(deferredUntil ? [deferralMessage(deferredUntil)] : []),
      ].join(' '),
    };
  const good = protection.status?.lastSuccessfulBackup;
  const outdated = good && outdatedBySessionUntil(status?.backupAfter, good);
  if (!outdated) return protection;
  const message = `${outdated.message} The next backup is due now.`;
  return { ...protection, holds: false, reason: 'BackupOutdated', message };
}
