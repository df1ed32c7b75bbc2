/**
 * Decides when the read Service ignores pod readiness (`publishNotReadyAddresses`). It does so while an agent
 * is not running or no secondary's pod is Ready, because the servers still serve then. At other times
 * readiness counts, because it removes a failed member from the Service even when the role labels cannot be
 * updated.
 */
import { LABEL } from '../../api/object-names-labels-and-ports.ts';
import { identityOf } from '../../kubernetes/client-interface.ts';
import type { Action } from '../actions/action.ts';
import { isOurs } from '../desired/owner-references.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';

export const isPublishingNotReadyAddresses = ({ observed }: Facts): boolean =>
  observed.children.readService?.spec?.publishNotReadyAddresses === true;

export const isUnready = ({ pod }: MemberView): boolean =>
  pod?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'False') ?? false;

/**
 * True if all secondaries fail their readiness probes, as under overload. They keep their read traffic, which
 * would otherwise overload the primary next. If the primary already serves reads, it continues until a
 * secondary's pod is Ready.
 */
function hasOnlyUnreadySecondaries({ online, primary }: Facts): boolean {
  const secondaries = online.filter((view) => view !== primary && !view.deleting);
  const primaryServesReads = primary?.pod?.metadata.labels?.[LABEL.reads] !== undefined;
  return secondaries.length > 0 && secondaries.every(isUnready) && !primaryServesReads;
}

export const needsNotReadyAddresses = (facts: Facts): boolean =>
  hasOnlyUnreadySecondaries(facts) ||
  facts.members.some(
    ({ agent, steady, deleting, pod }) =>
      agent?.isAway && !deleting && (steady || pod?.metadata.labels?.[LABEL.reads] !== undefined),
  );

/**
 * Sets `publishNotReadyAddresses` on the read Service. It uses a patch, which also works while the spec
 * cannot be applied. A Service that routes to the doorbell is left to
 * features/sleep/decide-service-selectors.ts.
 */
export function setPublishNotReadyAddresses(facts: Facts, isWanted: boolean): readonly Action[] {
  const { mysql, children, sleepRecord } = facts.observed;
  const live = children.readService;
  if (!live || !isOurs(mysql, live) || sleepRecord || live.spec?.selector?.[LABEL.doorbell]) return [];
  if (isPublishingNotReadyAddresses(facts) === isWanted) return [];
  const patch = { spec: { publishNotReadyAddresses: isWanted } };
  return [{ do: 'patchSpec', target: identityOf('Service', live), patch }];
}
