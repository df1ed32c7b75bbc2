/** Warns about the risk of the members' kind of foreign keys. The warning does not change the state. */
import { foreignKeyRisk } from '../../../mysql/config/foreign-key-risk.ts';
import type { Facts } from '../../facts/facts.ts';
import { foreignKeysOf } from './facts.ts';

export function foreignKeyWarnings(facts: Facts): readonly string[] {
  const risk = foreignKeyRisk(foreignKeysOf(facts), facts.spec.config);
  return risk ? [`In this Mysql, ${risk.problem}. ${risk.remedy}.`] : [];
}
