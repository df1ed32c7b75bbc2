/** The annotation `rebuild`, for a member that is not errant and still lacks the data of the primary. */
import { canClone, compareVersions } from '../../mysql/dialect.ts';
import { isCloneUnderWay } from '../facts/clones.ts';
import type { Facts } from '../facts/facts.ts';
import { type Answering, isAnswering, type MemberView } from '../facts/member-view.ts';
import type { Rule } from './conclusion.ts';

const APPLIER_ERROR = /^(Replica|Slave) SQL for channel/;

/**
 * Its tables differ, or its applier has failed, as after a write to a table that it lacks. A clone ends both, so the annotation acts once.
 * The primary is never among them.
 */
export function memberToRebuild({
  staying,
  rebuildRequest,
  differing,
  primary,
}: Facts): Answering | undefined {
  const named = staying.filter(isAnswering).find(({ name }) => name === rebuildRequest);
  if (!named || !primary?.steady || !canCloneFrom(primary, named)) return undefined;
  const cannotJoin = !named.inGroup && APPLIER_ERROR.test(named.answer.trouble);
  return differing.includes(named) || cannotJoin ? named : undefined;
}

/** Within a series, and before 8.0.37 within a release (MySQL manual, Clone Plugin Limitations). */
export function canCloneFrom({ version: donor = '' }: MemberView, { version = '' }: MemberView): boolean {
  const parts = [donor, version].every((one) => compareVersions(one, '8.0.37') >= 0) ? 2 : 3;
  return canClone(version) && donor.split(/\D/, parts).join() === version.split(/\D/, parts).join();
}

/** Only the primary is certain to have what clients see. The member leaves a group only while the rest of it is steady. */
export const rebuilding: Rule = (facts) => {
  const { memberViews, primary, tables, unlogged } = facts;
  const rebuilt = memberToRebuild(facts);
  if (!rebuilt || !primary?.member) return undefined;
  const others = memberViews.filter((view) => view !== rebuilt);
  const isNeeded = rebuilt.listed && others.some(({ listed, steady }) => listed && !steady);
  const isBusy = isCloneUnderWay(facts);
  return {
    state: tables.record || unlogged.differences.length > 0 ? 'TablesDiffer' : 'Joining',
    message: `Rebuilding ${rebuilt.name} as a clone of ${primary.name}${isNeeded ? ' once the other members are ONLINE' : ''}.`,
    transitional: true,
    actions: isNeeded || isBusy ? [] : [{ do: 'rebuild', member: rebuilt.member, donor: primary.member }],
  };
};
