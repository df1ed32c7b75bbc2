/**
 * When the read Service goes by the labels alone, and ignores readiness. It does so while an agent does not
 * run, and while no secondary's pod is Ready, because their servers still serve. It does not do so always,
 * because readiness takes a member out of the Service when nobody can write the labels.
 */
import { LABEL } from '../../api/names.ts';
import { identityOf } from '../../kubernetes/cluster.ts';
import type { Action } from '../actions/action.ts';
import { isOurs } from '../desired/owner.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';

export const publishesUnready = ({ observed }: Facts): boolean =>
  observed.children.readService?.spec?.publishNotReadyAddresses === true;

export const isUnready = ({ pod }: MemberView): boolean =>
  pod?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'False') ?? false;

/**
 * True if all secondaries fail their probes, as under overload. They keep their readers, which would otherwise
 * overload the primary next. A primary that serves reads already goes on until a secondary's pod is Ready.
 */
function hasOnlyUnreadySecondaries({ online, primary }: Facts): boolean {
  const secondaries = online.filter((view) => view !== primary && !view.deleting);
  const primaryServesReads = primary?.pod?.metadata.labels?.[LABEL.reads] !== undefined;
  return secondaries.length > 0 && secondaries.every(isUnready) && !primaryServesReads;
}

export const needsUnreadyReaders = (facts: Facts): boolean =>
  hasOnlyUnreadySecondaries(facts) ||
  facts.members.some(
    ({ agent, steady, deleting, pod }) =>
      agent?.isAway && !deleting && (steady || pod?.metadata.labels?.[LABEL.reads] !== undefined),
  );

/** A patch, so that it also works while the spec cannot be applied. A Service that leads to the doorbell is left to sleep-routes.ts. */
export function publishUnready(facts: Facts, isWanted: boolean): readonly Action[] {
  const { mysql, children, sleepNote } = facts.observed;
  const live = children.readService;
  if (!live || !isOurs(mysql, live) || sleepNote || live.spec?.selector?.[LABEL.doorbell]) return [];
  if (publishesUnready(facts) === isWanted) return [];
  const patch = { spec: { publishNotReadyAddresses: isWanted } };
  return [{ do: 'patchSpec', target: identityOf('Service', live), patch }];
}
