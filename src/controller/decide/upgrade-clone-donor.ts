/**
 * Handles upgrades in which a joining member has no compatible clone donor. A member can clone only from its
 * own release series, and before 8.0.37 only from its own patch release (MySQL manual, Cloning Remote Data).
 */
import { needsClone } from '../../mysql/group/start-diagnosis.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { canCloneFrom, hasJustFailedToClone } from '../facts/rebuild-eligibility.ts';
import { awaitingConfigValidation } from './await-config-validation.ts';
import { initializing } from './init-sql.ts';
import { rollingOut } from './rolling-out.ts';
import { firstOf, type Rule } from './rule-types.ts';
import { haltingRollout } from './unready-sidecars.ts';

/**
 * Matches if members of the new MySQL version need a clone while the whole group runs the old one, as when
 * they were added before the rollout began. They could never join, so the rollout continues without them
 * until an upgraded member can be their donor.
 */
export const upgradingDonor: Rule = (facts) => {
  const absent = facts.staying.filter(({ steady }) => !steady);
  if (!facts.primary?.steady || absent.length === 0 || !absent.every((one) => lacksDonor(one, facts)))
    return undefined;
  const staying = facts.staying.filter(({ steady }) => steady);
  if (!staying.every(({ outdated }) => outdated)) return undefined;
  const group = { ...facts, staying, preferredPrimary: undefined };
  return firstOf([initializing, awaitingConfigValidation, haltingRollout, rollingOut], group);
};

/**
 * True if the member cannot join only because no donor has a compatible version. Any other failure may be
 * caused by the new image, and must stop the rollout.
 */
function lacksDonor(view: MemberView, { online }: Facts): boolean {
  // A member that tried to clone from another release series reports that clone's error. As long as the group
  // lists the member, it may still recover from the binary logs.
  if (!view.listed && (view.halfCloned || hasJustFailedToClone(view)))
    return !online.some((donor) => canCloneFrom(donor, view));
  return needsClone(view.trouble) && online.every(({ version }) => version !== view.version);
}
