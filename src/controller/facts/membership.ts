/**
 * How many members there are. The replicas of the live StatefulSet are the durable membership. A full outage is judged by them and not by
 * spec.size, so a rule must say when they change.
 */
import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import { ANNOTATION, MOST_MEMBERS } from '../../api/names.ts';
import type { Live } from '../../kubernetes/cluster.ts';
import type { Membership } from '../desired/settings.ts';
import type { Claim } from './claims.ts';

/** The number of members that a hibernated cluster has. Written and removed together with the replicas, by the same apply. */
export function sizeBeforeStopOn(set: Live<StatefulSet> | undefined): number | undefined {
  const sizeBeforeStop = Number(set?.metadata.annotations?.[ANNOTATION.members]);
  return Number.isInteger(sizeBeforeStop) && sizeBeforeStop > 0
    ? Math.min(sizeBeforeStop, MOST_MEMBERS)
    : undefined;
}

interface Known {
  readonly size: number;
  readonly replicas: number;
  readonly sizeBeforeStop: number | undefined;
  readonly claims: readonly Claim[];
}

/**
 * The membership as long as no rule changes it: the live replicas. A cluster without replicas is new, hibernated, or its StatefulSet was
 * deleted by hand. It starts with the noted members, or with every member that has a volume: a kept volume may hold transactions that no other
 * volume has, so its member must be asked.
 */
export function membershipOf({ size, replicas, sizeBeforeStop, claims }: Known): Membership {
  if (size === 0 && sizeBeforeStop !== undefined) return { replicas, sizeBeforeStop };
  if (size === 0 || replicas > 0) return { replicas };
  const withVolumes = Math.max(0, ...claims.map(({ ordinal }) => ordinal + 1));
  return { replicas: sizeBeforeStop ?? Math.max(size, Math.min(withVolumes, MOST_MEMBERS)) };
}
