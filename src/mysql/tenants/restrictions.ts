/** Describes what the first steps of a plan take away, so that the status can name those that wait. */
import type { PlannedAccount, TenantStep } from './plan-types.ts';
import type { Restriction } from './tenants-interface.ts';

/**
 * Returns the restriction of each step that has one. A step on a locked account has none, because nobody can
 * use what it takes away.
 */
export function restrictionsOf(
  steps: readonly TenantStep[],
  accounts: readonly PlannedAccount[],
): ReadonlyMap<TenantStep, Restriction> {
  const usable = new Map(
    accounts.filter((one) => one.namespace && !one.isLocked).map((one) => [one.name, one]),
  );
  function restrictionOf(step: TenantStep): Restriction | undefined {
    if (step.do === 'own')
      return { kind: 'handOver', namespace: step.owner.namespace, databases: [step.owner.name] };
    if (step.do !== 'lock' && step.do !== 'revoke') return undefined;
    const account = usable.get(step.name);
    if (!account) return undefined;
    const { name: user, namespace = '', databases = [], copy } = account;
    return {
      kind: step.do,
      user,
      namespace,
      databases: step.do === 'revoke' ? [step.database] : databases.map(({ database }) => database),
      isCopied: copy !== undefined,
    };
  }
  return new Map(
    steps.flatMap((step) => {
      const restriction = restrictionOf(step);
      return restriction ? [[step, restriction] as const] : [];
    }),
  );
}
