/**
 * Merges new indicators of unlogged writes with the recorded ones, and gives the result a version
 * (status.unloggedWrites.round). A new version requires a new comparison of the members and a new backup.
 */
import { isDeepStrictEqual } from 'node:util';
import type { TableDefinitionFacts } from '../../facts/differing-table-definitions.ts';
import type { MemberView } from '../../facts/member-view.ts';
import { harmOf, type SettingsFacts } from '../../facts/unsafe-settings.ts';
import type { Claim } from '../../facts/volume-claims-and-lost-members.ts';
import type { Observed } from '../../observe/observed.ts';
import type { NewEvidence } from './facts-new-evidence.ts';
import { type Indicator, isSameIndicator, newEvidence, type UnloggedStatus } from './facts-new-evidence.ts';
import type { RecurringEvidence } from './facts-recurring-evidence.ts';
import { isTooSoonToCountEvidence, nextRecurringEvidence } from './facts-recurring-evidence.ts';

export interface UnloggedInput {
  readonly observed: Observed;
  readonly members: readonly MemberView[];
  readonly staying: readonly MemberView[];
  readonly primary: MemberView | undefined;
  /** The number of members in the group, which hibernation does not reduce. */
  readonly size: number;
  readonly claims: readonly Claim[];
  readonly tables: TableDefinitionFacts;
  readonly settings: SettingsFacts;
}

/**
 * Whether unlogged writes may still be going on:
 * - quiet: nothing bypasses the binary log now, so a comparison can clear the evidence.
 * - open: a session has the binary log off, so a comparison would prove nothing.
 * - deferred: indicators keep recurring, so a comparison can find a difference but cannot clear the evidence.
 */
type EvidenceState = 'quiet' | 'open' | 'deferred';

export interface EvidenceVersion {
  readonly state: EvidenceState;
  /**
   * A counter that increases whenever the evidence of unlogged writes changes, and so invalidates earlier
   * comparisons of the members. It is 0 before the first evidence.
   */
  readonly number: number;
  readonly isNew: boolean;
  /** The indicators of unlogged writes: those in the status and those that this reconcile has found. */
  readonly indicators: Indicator[];
  readonly marks: NewEvidence['marks'];
  readonly openOn: readonly string[];
  readonly series: RecurringEvidence | undefined;
  /**
   * The scaled-down members that still have a volume, and whose rows the last comparison therefore did not
   * cover. The members are compared again when one of them returns.
   */
  readonly away: string[];
}

export function evidenceVersionOf(
  input: UnloggedInput,
  before: UnloggedStatus,
  hasComparer: boolean,
): EvidenceVersion {
  const { observed, members, size } = input;
  const found = newEvidence(members, before);
  const { marks = [], openOn = [] } = isTooSoonToCountEvidence(before.series, observed.at) ? before : found;
  const series = nextRecurringEvidence(before, found.signs.length > 0, observed.at);
  const deferredUntil = series?.deferredUntil;
  const { away, returned } = leftOutBefore(input, before);
  const others = [...returned, ...(hasComparer && size > 1 ? endedTroubles(input) : [])];
  const hasChanged = before.series?.deferredUntil
    ? !deferredUntil
    : found.signs.length > 0 || !isDeepStrictEqual(openOn, before.openOn ?? []);
  const isNew = hasChanged || others.length > 0;
  const indicators = [...(before.signs ?? []), ...found.signs, ...others].filter(
    (one, at, all) => all.findIndex((other) => isSameIndicator(one, other)) === at,
  );
  const state = deferredUntil ? 'deferred' : openOn.length > 0 ? 'open' : 'quiet';
  return {
    state,
    number: (before.round ?? 0) + Number(isNew),
    isNew,
    indicators,
    marks,
    openOn,
    series,
    away,
  };
}

function leftOutBefore(
  { claims, staying }: UnloggedInput,
  { leftOut = [] }: UnloggedStatus,
): { away: string[]; returned: Indicator[] } {
  const kept = leftOut.filter((name) => claims.some((claim) => claim.name === name));
  const away = kept.filter((name) => !staying.some((member) => member.name === name));
  return { away, returned: away.length < kept.length ? [{ sign: 'returned' }] : [] };
}

/**
 * Returns an indicator of unlogged writes for each problem that has just ended, such as differing table
 * definitions or an unsafe setting. The members' rows may still differ, and the indicator gets them compared.
 * Other rules report such problems while they last.
 */
function endedTroubles({ observed: { mysql }, tables, settings }: UnloggedInput): Indicator[] {
  const skips = (all: readonly { name: string }[] = []) => all.some((one) => harmOf(one) === 'skipped');
  const hasStoppedSkipping = skips(mysql.status?.settings?.unsafe) && !skips(settings.status?.unsafe);
  return [
    ...(mysql.status?.differingTables && !tables.record ? [{ sign: 'definitions' }] : []),
    ...(hasStoppedSkipping ? [{ sign: 'skipped' }] : []),
    ...(mysql.status?.settings?.membersMayDiffer && !settings.membersMayDiffer ? [{ sign: 'filtered' }] : []),
  ];
}
