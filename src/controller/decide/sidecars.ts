/** A sidecar that is not ready takes its member out of the read Service, although the server is ONLINE. */

import type { MemberView } from '../facts/member-view.ts';
import { sidecarTrouble } from '../facts/pod-trouble.ts';
import type { Conclusion, Rule } from './conclusion.ts';

/** The same template would break the next member, too. */
export const haltingRollout: Rule = ({ staying }) =>
  staying.some(({ outdated }) => outdated)
    ? waitingFor(
        staying.filter(({ outdated }) => !outdated),
        'The rolling update waits',
      )
    : undefined;

export const unreadySidecars: Rule = ({ staying }) =>
  waitingFor(staying, 'The read Service leaves out pods that are not Ready');

function waitingFor(members: readonly MemberView[], effect: string): Conclusion | undefined {
  const troubles = members.flatMap(({ name, pod }) => {
    const trouble = pod && sidecarTrouble(pod);
    return trouble ? [{ ...trouble, name }] : [];
  });
  if (troubles.length === 0) return undefined;
  return {
    state: 'WaitingForPods',
    message: `${effect}: ${troubles.map(({ name, why }) => `${name} ${why}`).join('; ')}.`,
    transitional: !troubles.some(({ stuck }) => stuck),
  };
}
