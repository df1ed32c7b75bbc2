/**
 * Derives `status.routing`, which says whether the agents can move the role labels after a failover or need
 * the reconciler for that. Each agent tests its access to the API server and publishes the result.
 */

import type { MysqlStatus } from '../../api/mysql.ts';
import { agentName } from '../../api/object-names-labels-and-ports.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import type { Facts } from '../facts/facts.ts';

type Routing = MysqlStatus['routing'];

const byReconciler = (message: string): Routing => ({ mode: 'Function', message });

export function routingOf({ observed: { mysql, children }, staying, size, name }: Facts): Routing {
  if (size < 2 || !children.configMap) return undefined;
  if (!children.configMap.data?.['member-routing'])
    return byReconciler('This installation does not let the members move the Services to a new primary.');
  const {
    agentAccount: ServiceAccount,
    agentRole: Role,
    agentRoleBinding: RoleBinding,
    agentToken: Secret,
  } = children;
  const [missing] =
    Object.entries({ ServiceAccount, Role, RoleBinding, Secret }).find(([, live]) => !live) ?? [];
  if (missing)
    return byReconciler(
      `There is no ${missing} ${agentName(name)}. If that lasts, a quota or an admission policy refuses it.`,
    );
  // Legacy (pods of 78f6dde): These pods do not mount the agent's token, so routing depends on the reconciler
  // until they are restarted.
  const old = staying.find(
    ({ pod }) => pod && !pod.spec?.volumes?.some(({ secret }) => secret?.secretName === agentName(name)),
  );
  if (old)
    return byReconciler(
      `${old.name} was started by an earlier operator: run kubectl rollout restart statefulset ${name}.`,
    );
  const failing = staying.find(({ agent }) => agent?.failure);
  if (failing) return byReconciler(`The agent of ${failing.name} fails.`);
  const unable = staying.find(
    ({ report, declaredLost }) => !declaredLost && (readValue(report?.agent, 'routing') ?? 'ok') !== 'ok',
  );
  if (unable) return byReconciler(`${unable.name} ${readValue(unable.report?.agent, 'routing')}.`);
  // Report the mode Member, in which agents move the role labels, once every agent has tested its access to
  // the API server. Keep that mode while a restarted member has yet to repeat the test.
  const haveAllTried =
    staying.length > 1 && staying.every(({ report }) => readValue(report?.agent, 'routing'));
  if (haveAllTried || mysql.status?.routing?.mode === 'Member') return { mode: 'Member' };
  return byReconciler('Not every member has confirmed its access to the API server yet.');
}
