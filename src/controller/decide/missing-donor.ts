/** A member clones only from a donor of its own series, and before 8.0.37 of its own patch release (MySQL manual, Cloning Remote Data). */
import { needsClone } from '../../mysql/group/start-trouble.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { canCloneFrom, hasJustFailedToClone } from '../facts/rebuilds.ts';
import { firstOf, type Rule } from './conclusion.ts';
import { configuring } from './configuring.ts';
import { initializing } from './initializing.ts';
import { rollingOut } from './rolling-out.ts';
import { haltingRollout } from './sidecars.ts';

/**
 * Members of the new version need a clone, while the whole group has an old one, as when they were added before the rollout had begun. Waiting for
 * them would never end, so the rollout goes on as if they were not there, until one member can be their donor.
 */
export const upgradingDonor: Rule = (facts) => {
  const absent = facts.staying.filter(({ steady }) => !steady);
  if (!facts.primary?.steady || absent.length === 0 || !absent.every((one) => lacksDonor(one, facts)))
    return undefined;
  const staying = facts.staying.filter(({ steady }) => steady);
  if (!staying.every(({ outdated }) => outdated)) return undefined;
  const group = { ...facts, staying, preferredPrimary: undefined };
  return firstOf([initializing, configuring, haltingRollout, rollingOut], group);
};

/** Any other failure may be the fault of the new image, and must stop the rollout. */
function lacksDonor(view: MemberView, { online }: Facts): boolean {
  // after a clone of another series, it reports that clone's error. While the group lists it, it may recover from the binary logs
  if (!view.listed && (view.halfCloned || hasJustFailedToClone(view)))
    return !online.some((donor) => canCloneFrom(donor, view));
  return needsClone(view.trouble) && online.every(({ version }) => version !== view.version);
}
