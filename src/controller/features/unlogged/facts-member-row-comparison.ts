/** Tracks the comparison of the members' rows that follows evidence of unlogged writes. */

import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import {
  type ComparisonRequest,
  type ComparisonVerdict,
  comparisonRequest,
  type TablesProgress,
} from '../../../mysql/agent-protocol/unlogged-writes-codecs.ts';
import { abbreviateList } from '../../../util/abbreviate-list.ts';
import { digest } from '../../desired/detect-object-drift.ts';
import { dataCopyIdOf, isDataCopyReplaced } from '../../facts/differing-table-definitions.ts';
import { isResponding, type MemberView, type RespondingMember } from '../../facts/member-view.ts';
import type { Observed } from '../../observe/observed.ts';
import type { EvidenceVersion, UnloggedInput } from './facts-evidence.ts';
import type { UnloggedStatus } from './facts-new-evidence.ts';

export type Difference = NonNullable<UnloggedStatus['differences']>[number];

export const NO_AGENT = 'the pods are of a release whose agent cannot compare';

/**
 * The state of the comparison of the members' rows:
 * - needless: there is no evidence and no known difference, or only one member.
 * - waiting: a session must end, a member must join, or no agent can compare yet.
 * - running: an agent has the request and has not published a verdict for it.
 * - equal: all tables agree, and the evidence of every member was read.
 * - different: all tables were compared, and some differ.
 * - incomplete: some tables or evidence could not be read, so only a difference is conclusive.
 */
type ComparisonState = 'needless' | 'waiting' | 'running' | 'equal' | 'different' | 'incomplete';

export interface MemberComparison {
  readonly state: ComparisonState;
  /**
   * All known differences. The entry of a member that was removed by a scale-down is kept, because the member
   * may return with its volume.
   */
  readonly recorded: Difference[];
  readonly request?: ComparisonRequest;
  readonly compared?: readonly RespondingMember[];
  readonly progress?: TablesProgress | undefined;
  readonly obstacle?: string | undefined;
}

export function comparisonOf(
  input: UnloggedInput,
  before: UnloggedStatus,
  evidenceVersion: EvidenceVersion,
  comparer: MemberView | undefined,
): MemberComparison {
  const { observed, members, size } = input;
  const known = (before.differences ?? []).filter((entry) => !isDataCopyReplaced(entry, members));
  const isWanted =
    size > 1 &&
    (evidenceVersion.indicators.length > 0 || differencesOfPresentMembers(known, input).length > 0);
  if (!isWanted) return { state: 'needless', recorded: known };
  if (!comparer) return { state: 'waiting', recorded: known, obstacle: missingAgents(input) };

  const compared = comparedMembers(input);
  if (evidenceVersion.state === 'open' || compared.length < 2) return { state: 'waiting', recorded: known };

  const request = requestFor(observed, evidenceVersion.number, comparer, compared);
  const published = readValue(comparer.report?.agent, 'member_comparison');
  const verdict = published?.id === request.id ? published.verdict : undefined;
  if (!verdict)
    return {
      state: 'running',
      recorded: known,
      request,
      compared,
      progress: published?.id === request.id ? published.progress : undefined,
    };

  const found = differencesIn(verdict, compared);
  const state = stateAfter(verdict, found, input);
  const superseded = state === 'incomplete' ? found : compared;
  const kept = known.filter((entry) => !superseded.some(({ name }) => name === entry.name));
  const recorded = [...kept, ...found].sort((a, b) => a.name.localeCompare(b.name));
  return { state, recorded, request, compared, obstacle: verdict.unknown ?? undefined };
}

function stateAfter(
  verdict: ComparisonVerdict,
  found: readonly Difference[],
  input: UnloggedInput,
): ComparisonState {
  if (verdict.unknown !== undefined) return 'incomplete';
  if (found.length > 0) return 'different';
  return verdict.different.length === 0 && unreadMembers(input).length === 0 ? 'equal' : 'incomplete';
}

const differencesIn = (
  { different }: ComparisonVerdict,
  compared: readonly RespondingMember[],
): Difference[] =>
  compared.flatMap(({ name, report }) => {
    const member = different.find(({ uuid }) => uuid === report.uuid);
    if (!member) return [];
    const tables = abbreviateList(member.tables, member.count);
    return [{ name, ...dataCopyIdOf(report), from: compared[0]?.name ?? '', tables }];
  });

export const differencesOfPresentMembers = (
  differences: readonly Difference[],
  { members }: UnloggedInput,
): Difference[] => differences.filter(({ name }) => members.some((member) => member.name === name));

export const unreadMembers = ({ members }: UnloggedInput): MemberView[] =>
  members.filter(({ steady, report, blocker }) => steady && !blocker && report?.unlogged === 'late');

const missingAgents = ({ members, primary }: UnloggedInput): string | undefined =>
  !primary || members.some(({ agent }) => agent && !agent.failure) ? undefined : NO_AGENT;

/**
 * Chooses the member whose agent runs the comparison: the one that already has the request, else the primary,
 * else any whose agent supports comparisons.
 */
export function comparerOf(
  { members, primary }: UnloggedInput,
  { request = '' }: UnloggedStatus,
): MemberView | undefined {
  const able = members.filter(({ steady, report }) => steady && readValue(report?.agent, 'unlogged'));
  const asked = comparisonRequest.read(request)?.by;
  return able.find(({ name }) => name === asked) ?? able.find((member) => member === primary) ?? able[0];
}

/**
 * Returns the members to compare, with the primary first. Returns none while a member within spec.size is
 * unavailable, because that member may have the unlogged rows.
 */
function comparedMembers({ members, staying, primary }: UnloggedInput): RespondingMember[] {
  if (!primary?.steady || !staying.every(({ steady }) => steady)) return [];
  return [...new Set([primary, ...members])].filter(isResponding).filter(({ steady }) => steady);
}

/**
 * Builds the request for an agent to compare the members' rows. Its ID changes with new evidence of unlogged
 * writes, and when a clone or a new volume replaces a member's data, so that an earlier result no longer
 * counts.
 */
function requestFor(
  { mysql }: Observed,
  evidenceVersion: number,
  comparer: MemberView,
  compared: readonly RespondingMember[],
): ComparisonRequest {
  const id = digest([
    mysql.metadata.uid,
    evidenceVersion,
    compared.map(({ report }) => dataCopyIdOf(report)),
  ]);
  return { id, by: comparer.name, members: compared.map(({ report }) => report.uuid) };
}
