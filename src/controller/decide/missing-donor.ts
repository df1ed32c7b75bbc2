/** A member clones only from a donor of its own series, and before 8.0.37 of its own patch release (MySQL manual, Cloning Remote Data). */
import type { Facts } from '../facts/facts.ts';
import { isRefusedAgainAndAgain } from '../facts/refusals.ts';
import { holdsData, type Standing } from '../facts/standing.ts';
import { firstOf, type Rule } from './conclusion.ts';
import { configuring } from './configuring.ts';
import { initializing } from './initializing.ts';
import { rollingOut } from './rolling-out.ts';
import { haltingRollout } from './sidecars.ts';

/**
 * Empty members run the new version and cannot join, while the whole group has an old one: they were added before the rollout had begun. Waiting for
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

/** One with data may be the first of the rollout, whose failure must stop it. */
const lacksDonor = (standing: Standing, { online }: Facts): boolean =>
  !holdsData(standing) &&
  !standing.listed &&
  isRefusedAgainAndAgain(standing.answer) &&
  online.every(({ version }) => version !== standing.version);
