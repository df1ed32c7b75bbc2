/** Derives `status.accounts` from the last comparison of the accounts, and words it for the conditions. */

import type { MysqlStatus } from '../../api/mysql.ts';
import { fieldOf, presentUsers } from '../../api/spec-users.ts';
import { millisOf } from '../../api/timestamp.ts';
import { expiryFinding } from '../../mysql/accounts/account-findings.ts';
import { MAX_EXPIRY_WARNING_DAYS } from '../../mysql/accounts/grant-table-expressions.ts';
import type { AccountFinding } from '../../mysql/members-interface.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import type { Observed, ReviewedAccounts } from '../observe/observed.ts';
import { sentence } from './format-sentence.ts';
import { accountsLockOn } from './locks-blocking-user-changes.ts';
import type { MemberView } from './member-view.ts';

export type DriftReason = 'AccountDrift' | 'PasswordExpiring';

export const isDriftReason = (reason: string | undefined): reason is DriftReason =>
  reason === 'AccountDrift' || reason === 'PasswordExpiring';

export interface AccountDrift {
  readonly status: MysqlStatus['accounts'];
  /** True if `setUsers` should run now, to mend a difference that no administrator has intended. */
  readonly isRepairDue: boolean;
  /** True if the comparison has run out of time, and goes on in the next reconcile. */
  readonly isUnfinished: boolean;
  /** The reason and message of Degraded, if a finding needs somebody's attention. */
  readonly degraded?: { readonly reason: DriftReason; readonly message: string } | undefined;
  /** The sentences for the message of Ready. */
  readonly sentences: readonly string[];
}

/** The maximum number of findings in the status. */
const MAX_FINDINGS = 50;
/** The length after which a message only counts the remaining findings. */
const MAX_MESSAGE_CHARS = 1_500;
const DAY_MS = 86_400_000;

/**
 * True if the finding is only a note in the message of Ready, and does not make the Mysql Degraded. An
 * account for another host may affect no client at all. A grant may wait for a table that the application
 * creates, and a deployment tool would hold that application back while the Mysql is Degraded.
 */
export const isNote = ({ cause }: AccountFinding): boolean =>
  cause === 'TableMissing' || cause === 'OtherHost';

/** Orders the findings by urgency: lost access first, then expiring passwords, then notes. */
const rankOf = (finding: AccountFinding): number =>
  isNote(finding) ? 2 : Number(finding.cause === 'PasswordExpiring');

export function accountDriftOf(
  observed: Observed,
  primary: MemberView | undefined,
  online: readonly MemberView[],
): AccountDrift {
  const { mysql, accounts, at } = observed;
  const review = accounts && 'checksum' in accounts ? accounts : undefined;
  const failure = accounts && 'failure' in accounts ? accounts.failure : undefined;
  const { readOnly, paused } = mysql.spec;
  const takesChanges = !readOnly && !paused && primary?.report?.fenced === false && !accountsLockOn(online);
  const isRepairDue = takesChanges && review?.isRepairDue === true;
  const status = accountsStatusOf(observed, review, isRepairDue);
  const { omitted = 0, nextExpiry } = status ?? {};
  const findings = findingsIn(status);
  // A primary's checksum changes when a warning begins, so the comparison then reports the password itself.
  const isWatched = primary !== undefined && !failure;
  const shown = [...findings, ...(isWatched ? [] : expiringUnseen(nextExpiry, findings, at))];
  const urgent = shown.filter((finding) => !isNote(finding));
  const [first] = urgent;
  return {
    status,
    isRepairDue,
    isUnfinished: review?.isComplete === false,
    // The findings are sorted, so if any of those in the status is not urgent, no omitted one is.
    degraded: first && {
      reason: rankOf(first) === 0 ? 'AccountDrift' : 'PasswordExpiring',
      message: describe(urgent, urgent.length < shown.length ? 0 : omitted),
    },
    sentences: [
      ...(shown.length > 0 ? [describe(shown, omitted)] : []),
      ...(failure ? [sentence(`The accounts of spec.users could not be checked: ${failure}`)] : []),
    ],
  };
}

/**
 * Returns `status.accounts`. Without a complete new comparison, as during sleep or a failover, the last
 * findings stay, because they are still the best known. `isRepairing` hides the findings that this reconcile
 * is about to mend.
 */
function accountsStatusOf(
  { mysql, accounts }: Observed,
  review: Extract<ReviewedAccounts, { checksum: string }> | undefined,
  isRepairing: boolean,
): MysqlStatus['accounts'] {
  const names = new Set(presentUsers(mysql).map(({ name }) => name));
  const last = mysql.status?.accounts;
  if ((names.size === 0 && !review?.findings.length) || !(accounts ?? last)) return undefined;
  const fresh = review?.isComplete ? review : undefined;
  const { nextExpiry } = fresh ?? last ?? {};
  // A repair can also wait for a user that has left the spec, if it has a copy of a revoked privilege.
  const all = (fresh?.findings ?? findingsIn(last))
    .filter(({ user, cause }) => (cause === 'RepairWaits' ? !isRepairing : names.has(user)))
    .sort((a, b) => rankOf(a) - rankOf(b));
  const findings = all.slice(0, MAX_FINDINGS);
  const omitted = fresh ? all.length - findings.length : last?.omitted;
  const checked = accounts ? !fresh?.isRepairDue && fresh?.checksum : last?.checked;
  return {
    ...(checked && { checked }),
    ...listsOf(findings),
    ...(omitted && { omitted }),
    ...(nextExpiry && names.has(nextExpiry.user) && { nextExpiry }),
  };
}

/**
 * Returns the lists of `status.accounts` for these findings. The cause OtherHost has a list of its own,
 * because the CRD of 0.2.0 would refuse that value, and with it every status after a rollback.
 */
function listsOf(all: readonly AccountFinding[]): NonNullable<MysqlStatus['accounts']> {
  const findings = all.flatMap(({ cause, ...rest }) => (cause === 'OtherHost' ? [] : { cause, ...rest }));
  const otherHosts = all.flatMap(({ cause, ...rest }) => (cause === 'OtherHost' ? rest : []));
  return { ...(findings.length > 0 && { findings }), ...(otherHosts.length > 0 && { otherHosts }) };
}

const findingsIn = ({ findings = [], otherHosts = [] }: MysqlStatus['accounts'] = {}): AccountFinding[] => [
  ...findings,
  ...otherHosts.map((note) => ({ ...note, cause: 'OtherHost' as const })),
];

/**
 * Returns a finding for a password whose warning has begun since the last comparison, as during sleep.
 *
 * Legacy (data of 4e1b551): Statuses of that release have no `warningTime`, so they get the longest warning.
 */
function expiringUnseen(
  next: NonNullable<MysqlStatus['accounts']>['nextExpiry'],
  findings: readonly AccountFinding[],
  now: Date,
): AccountFinding[] {
  if (!next) return [];
  const { user, time, warningTime } = next;
  const from = warningTime ? millisOf(warningTime) : millisOf(time) - MAX_EXPIRY_WARNING_DAYS * DAY_MS;
  const isNamed = findings.some((finding) => finding.user === user && !isNote(finding));
  return now.getTime() < from || isNamed ? [] : [expiryFinding(user, time)];
}

function describe(findings: readonly AccountFinding[], omitted: number): string {
  const sentences: string[] = [];
  for (const { user: name, message } of findings)
    if (sentences.join(' ').length < MAX_MESSAGE_CHARS)
      sentences.push(`${fieldOf('users', { name })}: ${message}`);
  const rest = findings.length - sentences.length + omitted;
  return [
    ...sentences,
    ...(rest > 0
      ? [
          `There ${rest === 1 ? 'is' : 'are'} ${countWithNoun(rest, 'more finding')}, and status.accounts lists the first ${MAX_FINDINGS}.`,
        ]
      : []),
  ].join(' ');
}
