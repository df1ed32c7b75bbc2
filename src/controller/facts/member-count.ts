/**
 * Determines the number of members. The live StatefulSet's replica count is the durable record of it.
 * Recovery from a full outage relies on that count and not on `spec.size`, so only a rule may change it.
 */
import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import { ANNOTATION, MAX_MEMBERS } from '../../api/object-names-labels-and-ports.ts';
import type { Live } from '../../kubernetes/client-interface.ts';
import type { Membership } from '../desired/operator-settings-types.ts';
import type { Claim } from './volume-claims-and-lost-members.ts';

/**
 * Returns the number of members that a hibernated cluster had, from the StatefulSet's annotation. The
 * annotation is set and removed by the same write that changes the replica count.
 */
export function sizeBeforeStopOn(set: Live<StatefulSet> | undefined): number | undefined {
  const sizeBeforeStop = Number(set?.metadata.annotations?.[ANNOTATION.members]);
  return Number.isInteger(sizeBeforeStop) && sizeBeforeStop > 0
    ? Math.min(sizeBeforeStop, MAX_MEMBERS)
    : undefined;
}

interface MembershipInput {
  readonly size: number;
  readonly replicas: number;
  readonly sizeBeforeStop: number | undefined;
  readonly claims: readonly Claim[];
}

/**
 * Returns the membership that applies unless a rule changes it, which is normally the live replica count. A
 * cluster without replicas is new or hibernated, or its StatefulSet was deleted by hand. It starts with its
 * size before the stop, or else with at least every member that has a volume: a retained volume may hold
 * transactions that no other has, so its member must be queried.
 */
export function membershipOf({ size, replicas, sizeBeforeStop, claims }: MembershipInput): Membership {
  if (size === 0 && sizeBeforeStop !== undefined) return { replicas, sizeBeforeStop };
  if (size === 0 || replicas > 0) return { replicas };
  const withVolumes = Math.max(0, ...claims.map(({ ordinal }) => ordinal + 1));
  return { replicas: sizeBeforeStop ?? Math.max(size, Math.min(withVolumes, MAX_MEMBERS)) };
}
