/** The `Tenants` port for modelled servers, with the real plan. The state belongs to a group's name and not to its data, and there are no sessions. */
import { ownersByKey, type ServerAccount } from '../../../mysql/accounts/owners.ts';
import { planTenants, type ServerState, type Step } from '../../../mysql/tenants/plan.ts';
import type { Tenants } from '../../../mysql/tenants/port.ts';
import { runPlan } from '../../../mysql/tenants/run.ts';

export function modelledTenants(states: Map<string, ServerState> = new Map()): Tenants {
  return {
    async apply(_, { groupName }, wanted, mayWrite) {
      const state = () => states.get(groupName) ?? { owners: [], databases: [], accounts: [] };
      const carryOut = async (step: Step) =>
        void states.set(groupName, { ...state(), ...effectOf(step, state()) });
      return { ...(await runPlan(planTenants(wanted, state()), carryOut, () => mayWrite)), executed: '' };
    },
    endSessions: async () => true,
  };
}

function effectOf(step: Step, { owners, databases, accounts }: ServerState): Partial<ServerState> {
  const without = (name: string) => accounts.filter((one) => one.name !== name);
  const changed = (name: string, change: Partial<ServerAccount>) =>
    accounts.map((one) => (one.name === name ? { ...one, ...change } : one));
  switch (step.do) {
    case 'own':
      return { owners: [...ownersByKey([...owners, step.owner]).values()] };
    case 'createDatabase':
      return { databases: [...databases, step.name] };
    case 'dropDatabase':
      return { databases: databases.filter((name) => name !== step.name) };
    case 'lock':
      return { accounts: changed(step.name, { isLocked: true }) };
    case 'revoke':
      return { accounts: changed(step.name, { database: undefined, provenDigest: undefined }) };
    case 'dropUser':
      return { accounts: without(step.name) };
    case 'setUser': {
      const { user, namespace, database } = step;
      return {
        accounts: [
          ...without(user.name),
          { name: user.name, namespace, database, isLocked: false, provenDigest: user.digest },
        ],
      };
    }
  }
}
