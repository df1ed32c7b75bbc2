/** Renews the members' token when the API server refuses it, as after a change of the cluster's signing key. */
import { withGeneration } from '../../../api/generation.ts';
import { ANNOTATION } from '../../../api/names.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import { identityOf } from '../../../kubernetes/cluster.ts';
import { refusedWith } from '../../../mysql/protocol/routing.ts';
import { readValue } from '../../../mysql/protocol/values.ts';
import type { Action } from '../../actions/action.ts';
import { isHeldBy, withDigest } from '../../desired/digest.ts';
import type { Facts } from '../../facts/facts.ts';
import { agentToken } from './desired.ts';

/** Members report the old token until the kubelet has mounted the new one, and they have tried it. */
const RENEWAL_PAUSE_MS = 900_000;

/** A non-disruptive step. Kubernetes fills in a token only where there is none. */
export function renewToken({ staying, at, observed: { mysql, children } }: Facts): readonly Action[] {
  const live = children.agentToken;
  const isRefused = staying.some(({ answer }) => readValue(answer?.agent, 'routing') === refusedWith(401));
  if (!isRefused || !live?.data?.token) return [];
  const renewedAt = millisOf(live.metadata.annotations?.[ANNOTATION.tokenRenewed]);
  if (at.getTime() - renewedAt < RENEWAL_PAUSE_MS) return [];
  const wanted = withDigest(agentToken(mysql));
  // the Secret is somebody else's, or this reconcile mends it first
  if (!isHeldBy(wanted, live)) return [];
  const { metadata } = withGeneration(wanted, mysql);
  const annotations = { ...metadata.annotations, [ANNOTATION.tokenRenewed]: timestamp(at) };
  const object = { ...wanted, metadata: { ...metadata, annotations }, data: { token: '' } };
  return [{ do: 'apply', kind: 'Secret', object, live: identityOf('Secret', live), optional: true }];
}
