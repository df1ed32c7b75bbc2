/**
 * Renews the agents' ServiceAccount token when the API server rejects it, for example after a rotation of the
 * signing key.
 */
import { withGeneration } from '../../../api/applied-generation.ts';
import { ANNOTATION } from '../../../api/object-names-labels-and-ports.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import { identityOf } from '../../../kubernetes/client-interface.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import { roleLabelErrorMessage } from '../../../mysql/agent-protocol/role-label-error-message.ts';
import type { Action } from '../../actions/action.ts';
import { isSubsetOf, withDigest } from '../../desired/detect-object-drift.ts';
import type { Facts } from '../../facts/facts.ts';
import { agentToken } from './desired-rbac.ts';

/**
 * The minimum time between renewals. Agents keep reporting the rejection until the kubelet has mounted the
 * new token and they have tried it.
 */
const RENEWAL_PAUSE_MS = 900_000;

/**
 * Clears the token in its Secret if an agent reports a 401 response. Kubernetes issues a token only for a
 * Secret that has none. This step is non-disruptive.
 */
export function renewToken({ staying, at, observed: { mysql, children } }: Facts): readonly Action[] {
  const live = children.agentToken;
  const isRefused = staying.some(
    ({ report }) => readValue(report?.agent, 'routing') === roleLabelErrorMessage(401),
  );
  if (!isRefused || !live?.data?.token) return [];
  const renewedAt = millisOf(live.metadata.annotations?.[ANNOTATION.tokenRenewed]);
  if (at.getTime() - renewedAt < RENEWAL_PAUSE_MS) return [];
  const wanted = withDigest(agentToken(mysql));
  // Skip a Secret that has another owner, or whose drift this reconcile repairs first.
  if (!isSubsetOf(wanted, live)) return [];
  const { metadata } = withGeneration(wanted, mysql);
  const annotations = { ...metadata.annotations, [ANNOTATION.tokenRenewed]: timestamp(at) };
  const object = { ...wanted, metadata: { ...metadata, annotations }, data: { token: '' } };
  return [{ do: 'apply', kind: 'Secret', object, live: identityOf('Secret', live), optional: true }];
}
