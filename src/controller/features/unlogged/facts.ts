/**
 * Whether writes may have bypassed the binary log, and what the comparison of the members says. A sign and a difference stay in the status until
 * a comparison disproves them that was asked for after the last such write.
 */
import { isDeepStrictEqual } from 'node:util';
import { timestamp } from '../../../api/timestamp.ts';
import {
  type ComparisonRequest,
  comparisonRequest,
  type DifferingMember,
  type Verdict,
} from '../../../mysql/protocol/unlogged.ts';
import { readValue } from '../../../mysql/protocol/values.ts';
import { andMore } from '../../../util/and-more.ts';
import { digest } from '../../desired/digest.ts';
import type { Claim } from '../../facts/claims.ts';
import { type Answering, isAnswering, type MemberView } from '../../facts/member-view.ts';
import { harmOf, type SettingsFacts } from '../../facts/settings.ts';
import { copyOf, isReplaced, type Tables } from '../../facts/tables.ts';
import type { Observed } from '../../observe/observed.ts';
import type { Protection } from '../backup/facts-protection.ts';
import { bypassedBefore } from './desired.ts';
import { deferralInWords, isTooSoon, seriesAfter } from './facts-series.ts';
import { isSameSign, newSigns, type Suspicion, type UnloggedStatus } from './facts-signs.ts';

export type Difference = NonNullable<UnloggedStatus['differences']>[number];

export interface Unlogged {
  readonly status: UnloggedStatus | undefined;
  /** The members of a group may have different rows, or are known to. */
  readonly isSuspected: boolean;
  readonly signs: readonly Suspicion[];
  readonly openOn: readonly string[];
  /** Signs keep coming. Until then they void no comparison and no backup, and none disproves them. */
  readonly deferredUntil: string | undefined;
  /** Of the present members. */
  readonly differences: readonly Difference[];
  /** Members that are known to have other rows than the present primary. */
  readonly differing: readonly MemberView[];
  /** The member whose agent compares, or would. */
  readonly comparer: MemberView | undefined;
  /** Why the comparison gives no answer. */
  readonly obstacle: string | undefined;
  /** Members whose signs were not read in time. */
  readonly unread: readonly MemberView[];
}

interface Input {
  readonly observed: Observed;
  readonly members: readonly MemberView[];
  readonly staying: readonly MemberView[];
  readonly primary: MemberView | undefined;
  /** Of the membership, also while it hibernates. */
  readonly size: number;
  readonly claims: readonly Claim[];
  readonly tables: Tables;
  readonly settings: SettingsFacts;
}

export const NO_AGENT = 'the pods are of a release whose agent cannot compare';

export function unloggedOf(input: Input): Unlogged {
  const { observed, members, primary, size, settings } = input;
  const before = observed.mysql.status?.unloggedWrites ?? {};
  const comparer = comparerOf(input, before);
  const found = newSigns(members, before);
  const { marks = [], openOn = [] } = isTooSoon(before.series, observed.at) ? before : found;
  const series = seriesAfter(before, found.signs.length > 0, observed.at);
  const deferredUntil = series?.deferredUntil;
  const { away, returned } = leftOutBefore(input, before);
  const others = [...returned, ...(comparer && size > 1 ? endedTroubles(input) : [])];
  const hasNews = before.series?.deferredUntil
    ? !deferredUntil
    : found.signs.length > 0 || !isDeepStrictEqual(openOn, before.openOn ?? []);
  const isNewRound = hasNews || others.length > 0;
  const round = (before.round ?? 0) + Number(isNewRound);
  const raised = [...(before.signs ?? []), ...found.signs, ...others].filter(
    (one, at, all) => all.findIndex((other) => isSameSign(one, other)) === at,
  );
  const known = (before.differences ?? []).filter((entry) => !isReplaced(entry, members));
  const isPresent = ({ name }: Difference): boolean => members.some((member) => member.name === name);

  const isWanted = size > 1 && (raised.length > 0 || known.some(isPresent));
  // the one comparison among deferred signs can still find a difference
  const compared = isWanted && (openOn.length === 0 || deferredUntil) ? comparedMembers(input) : [];
  const request = requestFor(observed, round, comparer, compared);
  const unread = members.filter(
    ({ steady, answer, blocker }) => steady && !blocker && answer?.unlogged === 'late',
  );
  const report = readValue(comparer?.answer?.agent, 'member_comparison');
  const verdict = request && report?.id === request.id ? report.verdict : undefined;
  const isEqual = verdict?.different.length === 0 && verdict.unknown === undefined && unread.length === 0;
  const hasAgents = !primary || members.some(({ agent }) => agent && !agent.failure);
  const obstacle = verdict?.unknown ?? (isWanted && !comparer && !hasAgents ? NO_AGENT : undefined);

  const recorded = verdict ? differencesAfter(verdict, isEqual, compared, known) : known;
  const differences = recorded.filter(isPresent);
  const isWaived = settings.isAccepted && obstacle !== undefined && differences.length === 0;
  const signs = !deferredUntil && (isEqual || (isWaived && openOn.length === 0)) ? [] : raised;
  const leftOut = isEqual ? volumesBesides(compared, input) : away;
  const isSuspected = size > 1 && (signs.length > 0 || differences.length > 0);

  // a backup counts once no more is written, and it is known which member has the rows
  const canBackUp = openOn.length === 0 && (!isSuspected || differences.length > 0);
  const hasEnded = signs.length === 0 && before.signs !== undefined;
  const backupAfter =
    (isNewRound || hasEnded ? undefined : before.backupAfter) ??
    (round > 0 && canBackUp ? timestamp(observed.at) : undefined);
  const status = {
    ...(marks.length > 0 && { marks: [...marks] }),
    ...(signs.length > 0 && { signs }),
    ...(openOn.length > 0 && { openOn: [...openOn] }),
    ...(round > 0 && { round }),
    ...(series && { series }),
    ...(isSuspected && request && { request: comparisonRequest.write(request) }),
    ...(recorded.length > 0 && { differences: recorded }),
    ...(leftOut.length > 0 && { leftOut }),
    ...(backupAfter && { backupAfter }),
  };
  return {
    status: Object.keys(status).length > 0 ? status : undefined,
    isSuspected,
    signs,
    openOn,
    deferredUntil,
    differences,
    differing: members.filter((member) =>
      differences.some(({ name, from }) => name === member.name && from === primary?.name),
    ),
    comparer,
    obstacle,
    unread,
  };
}

/** The volume of a member that was scaled away may lack the rows on which the others agree, and no GTID would tell. */
const volumesBesides = (compared: readonly Answering[], { claims }: Input): string[] =>
  claims
    .map(({ name }) => name)
    .filter((name) => !compared.some((member) => member.name === name))
    .sort();

function leftOutBefore(
  { claims, staying }: Input,
  { leftOut = [] }: UnloggedStatus,
): { away: string[]; returned: Suspicion[] } {
  const kept = leftOut.filter((name) => claims.some((claim) => claim.name === name));
  const away = kept.filter((name) => !staying.some((member) => member.name === name));
  return { away, returned: away.length < kept.length ? [{ sign: 'returned' }] : [] };
}

/** Their cure does not show that the rows are alike. While they last, other rules name them. */
function endedTroubles({ observed: { mysql }, tables, settings }: Input): Suspicion[] {
  const skips = (all: readonly { name: string }[] = []) => all.some((one) => harmOf(one) === 'skipped');
  const hasStoppedSkipping = skips(mysql.status?.settings?.unsafe) && !skips(settings.status?.unsafe);
  return [
    ...(mysql.status?.differingTables && !tables.record ? [{ sign: 'definitions' }] : []),
    ...(hasStoppedSkipping ? [{ sign: 'skipped' }] : []),
    ...(mysql.status?.settings?.membersMayDiffer && !settings.membersMayDiffer ? [{ sign: 'filtered' }] : []),
  ];
}

/** Any agent of this release can, so a primary of an earlier one need not move first. One that has begun goes on. */
function comparerOf({ members, primary }: Input, { request = '' }: UnloggedStatus): MemberView | undefined {
  const able = members.filter(({ steady, answer }) => steady && readValue(answer?.agent, 'unlogged'));
  const asked = comparisonRequest.read(request)?.by;
  return able.find(({ name }) => name === asked) ?? able.find((member) => member === primary) ?? able[0];
}

/** The primary first. None while a member that stays is away: it may be the one with the rows. */
function comparedMembers({ members, staying, primary }: Input): Answering[] {
  if (!primary?.steady || !staying.every(({ steady }) => steady)) return [];
  return [...new Set([primary, ...members])].filter(isAnswering).filter(({ steady }) => steady);
}

/** A verdict is about one round, and one copy of the data on each member. */
function requestFor(
  { mysql }: Observed,
  round: number,
  comparer: MemberView | undefined,
  compared: readonly Answering[],
): ComparisonRequest | undefined {
  if (!comparer || compared.length < 2) return undefined;
  const id = digest([mysql.metadata.uid, round, compared.map(({ answer }) => copyOf(answer))]);
  return { id, by: comparer.name, members: compared.map(({ answer }) => answer.uuid) };
}

/** The entry of a member that was scaled away stays: it may come back with its volume. */
function differencesAfter(
  { different, unknown }: Verdict,
  isEqual: boolean,
  compared: readonly Answering[],
  known: readonly Difference[],
): Difference[] {
  const found = compared.flatMap(({ name, answer }) => {
    const member = different.find(({ uuid }) => uuid === answer.uuid);
    return member ? [{ name, ...copyOf(answer), from: compared[0]?.name ?? '', tables: listOf(member) }] : [];
  });
  const isComplete = isEqual || (found.length > 0 && unknown === undefined);
  const superseded: readonly { name: string }[] = isComplete ? compared : found;
  return [...known.filter((entry) => !superseded.some(({ name }) => name === entry.name)), ...found].sort(
    (a, b) => a.name.localeCompare(b.name),
  );
}

const listOf = ({ tables, count }: DifferingMember): string => andMore(tables, count);

/** The binary log and its archive lack such writes, so only a later backup has them. */
export function protectionDespite(
  { status, isSuspected, openOn, deferredUntil }: Unlogged,
  protection: Protection,
): Protection {
  if (protection.holds === false) return protection;
  if (isSuspected || openOn.length > 0 || deferredUntil)
    return {
      ...protection,
      holds: false,
      reason: 'UnloggedWrites',
      message: [
        'Writes may have bypassed the binary log, so a restore may lack them. A backup follows once they have ended and the members agree.',
        ...(deferredUntil ? [deferralInWords(deferredUntil)] : []),
      ].join(' '),
    };
  const good = protection.status?.lastSuccessfulBackup;
  const outdated = good && bypassedBefore(status?.backupAfter, good);
  if (!outdated) return protection;
  const message = `${outdated.message} The next backup is due now.`;
  return { ...protection, holds: false, reason: 'BackupOutdated', message };
}
