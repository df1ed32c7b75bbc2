import type { State } from '../../api/reasons.ts';
import type { Facts } from '../facts/facts.ts';
import { holdsData } from '../facts/member-view.ts';
import type { Rule } from './conclusion.ts';
import { troubles } from './sentences.ts';

/**
 * A new cluster: there never was a group, and nobody holds a transaction. Every member is asked all the same, as a volume of an earlier
 * cluster may be among them. Once all answer, the rules of the full outage start the group (full-outage.ts).
 */
export const notBootstrapped: Rule = (facts) =>
  facts.bootstrapPlan && facts.silent.length > 0 && isNew(facts)
    ? {
        state: 'NotBootstrapped',
        message: `No member is known to be in a group, and all must answer before it can be bootstrapped. Still missing: ${troubles(facts.silent)}.`,
        transitional: !facts.silent.some(({ stuck }) => stuck),
      }
    : undefined;

/** False when there is something to recover. A silent member of a cluster that once had a group may hold all of it. */
const isNew = ({ members, silent, bootstrapRecord }: Facts): boolean =>
  !members.some(holdsData) && (silent.length === 0 || bootstrapRecord === undefined);

/** The word for a cluster without a group. */
export const withoutGroup = (facts: Facts): State => (isNew(facts) ? 'NotBootstrapped' : 'FullOutage');
