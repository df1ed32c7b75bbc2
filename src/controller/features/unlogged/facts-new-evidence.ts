/**
 * Finds new indicators that writes have bypassed the binary log, such as a use of sql_log_bin. A server keeps
 * showing an indicator until it restarts. Each indicator therefore has a token (`mark`) that changes when it
 * recurs, and the status stores the last token that was handled.
 */
import type { MysqlStatus } from '../../../api/mysql.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import {
  SERVER_INDICATORS,
  type ServerEvidence,
  type ServerIndicator,
} from '../../../mysql/agent-protocol/unlogged-writes-codecs.ts';
import type { MemberView } from '../../facts/member-view.ts';

export type UnloggedStatus = NonNullable<MysqlStatus['unloggedWrites']>;
type Mark = NonNullable<UnloggedStatus['marks']>[number];
export type Indicator = NonNullable<UnloggedStatus['signs']>[number];

/**
 * The kinds of indicator of unlogged writes. The reconciler adds these to the ones that a server shows:
 * - definitions: the members' table definitions differed.
 * - skipped: a setting let a member skip writes.
 * - filtered: a setting kept writes out of the binary log.
 * - returned: a member that a comparison left out has returned.
 */
export type IndicatorKind = ServerIndicator | 'definitions' | 'skipped' | 'filtered' | 'returned';

/**
 * Returns a member's evidence of unlogged writes. It merges what the reconciler has just read with what the
 * agent has published, which may be some seconds old or date from before a server restart.
 */
export function evidenceOn({ report }: MemberView): ServerEvidence | undefined {
  const published = readValue(report?.agent, 'unlogged');
  if (!report?.unlogged || report.unlogged === 'late') return published;
  const { setSession, ...certain } = report.unlogged.marks;
  const isOfUser = setSession && published?.hasOwnSpelling;
  return { ...report.unlogged, marks: { ...published?.marks, ...certain, ...(isOfUser && { setSession }) } };
}

export interface NewEvidence {
  readonly marks: readonly Mark[];
  readonly signs: readonly Indicator[];
  /** Members on which a session has the binary log off. */
  readonly openOn: readonly string[];
}

export function newEvidence(members: readonly MemberView[], before: UnloggedStatus): NewEvidence {
  const seen = members.map((view) => ({ member: view.name, signs: evidenceOn(view) }));
  const recorded = before.marks ?? [];
  const changed = seen
    .flatMap(({ member, signs }) =>
      SERVER_INDICATORS.flatMap((sign) => {
        const mark = signs?.marks[sign];
        return mark ? [{ member, sign, mark }] : [];
      }),
    )
    .filter((one) => recorded.find((other) => isSameIndicator(one, other))?.mark !== one.mark);
  const isSuspect = (name: string) =>
    [...changed, ...(before.signs ?? [])].some(({ member }) => member === name);
  // The operator's scripts also use local sessions with the binary log off, so a local session counts only if
  // its member has other evidence.
  const openOn = seen
    .filter(({ member, signs }) => signs?.open === 'client' || (signs?.open && isSuspect(member)))
    .map(({ member }) => member);
  const opened = openOn.filter((member) => !before.openOn?.includes(member));
  return {
    marks: [...recorded.filter((one) => !changed.some((other) => isSameIndicator(one, other))), ...changed],
    signs: [
      ...changed.map(({ member, sign }) => ({ member, sign })),
      ...opened.map((member) => ({ member, sign: 'session' })),
    ],
    openOn,
  };
}

export const isSameIndicator = (a: Indicator, b: Indicator): boolean =>
  a.member === b.member && a.sign === b.sign;
