import type { Rule } from './conclusion.ts';
import { withoutGroup } from './not-bootstrapped.ts';
import { names } from './sentences.ts';

/**
 * Members wait for a group that is gone, and the bootstrap waits for them: one that leaves cannot report, and one that joins cannot bootstrap. They
 * are restarted (docs/adr/0038). Never beside a group that may live: it could be counting on them for its majority.
 */
export const restartingHung: Rule = (facts) => {
  const { bootstrapPlan, silent } = facts;
  if (!bootstrapPlan) return undefined;
  // the silent ones may be that group
  if (silent.some(({ busy }) => !busy)) return undefined;
  const { starter } = bootstrapPlan;
  const leaving = silent.filter(({ busy }) => busy === 'leaving');
  const hung = [...leaving, ...(starter?.answer.joining ? [starter] : [])].filter(({ agent }) => agent);
  if (hung.length === 0) return undefined;
  return {
    state: withoutGroup(facts),
    message: `Group Replication on ${names(hung)} waits for a group that is gone: restarting mysqld there.`,
    transitional: true,
    actions: hung.flatMap(({ member }) => (member ? [{ do: 'cancel', member }] : [])),
  };
};
