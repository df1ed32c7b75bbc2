/** Runs the pure stages of a reconcile on a Mysql whose agents publish given values. */
import { decide } from '../../src/controller/decide/decide.ts';
import { factsOf } from '../../src/controller/facts/facts.ts';
import { kubernetesEventsOf } from '../../src/controller/report/kubernetes-events.ts';
import { statusOf } from '../../src/controller/report/status.ts';
import { aCluster, type ClusterBuilder, settings } from './cluster.ts';

/** The values that each member's agent publishes, by ordinal. */
export type AgentValues = Readonly<Record<number, Record<string, string>>>;

/** Returns the decision, the acts on members, the new status, and the Events about single members. */
export function reconcile(cluster: ClusterBuilder, agents: AgentValues = {}) {
  const observed = cluster.observed();
  const reports = observed.reports.map((report, ordinal) =>
    report.answered ? { ...report, agent: agents[ordinal] ?? { blocker: 'none' } } : report,
  );
  const facts = factsOf({ ...observed, reports });
  const decision = decide(facts, settings);
  const status = statusOf(facts, decision, []);
  const acts = decision.actions.flatMap((action) => {
    if (action.do === 'delete') return `delete ${action.target.name}`;
    if (action.do === 'setPrimary') return `setPrimary ${action.target.name}`;
    return action.do === 'join' || action.do === 'leave' ? `${action.do} ${action.member.name}` : [];
  });
  const events = kubernetesEventsOf(facts, decision, status)
    .map(({ reason }) => reason)
    .filter((reason) => ![decision.state, 'PrimaryChanged'].includes(reason));
  return { ...decision, acts, status, events };
}

export const three = (spec = {}) => aCluster({ size: 3, ...spec }).online();
