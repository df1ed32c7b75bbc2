/**
 * A pod is not Ready while its agent does not run, although its server serves. For that time the read Service goes by the labels alone. Not for
 * longer: readiness takes a member out of it when nobody can write the labels.
 */
import { LABEL } from '../../api/names.ts';
import { identityOf } from '../../kubernetes/cluster.ts';
import type { Action } from '../actions/action.ts';
import { isOurs } from '../desired/owner.ts';
import type { Facts } from '../facts/facts.ts';

export const publishesUnready = ({ observed }: Facts): boolean =>
  observed.children.readService?.spec?.publishNotReadyAddresses === true;

export const needsUnreadyReaders = ({ members }: Facts): boolean =>
  members.some(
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
