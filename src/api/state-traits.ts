/** What follows from each state for the conditions, the Events, the requeue and the plugin. A state without a row does not compile. */
import type { State } from './reasons.ts';

export interface Traits {
  /** `ready`: Ready is True. `degraded`: Degraded is True. `pending`: Ready is False, and Degraded depends on the members. */
  readonly health: 'ready' | 'pending' | 'degraded';
  /** All members serve as the spec asks. The message has room for warnings about the configuration. */
  readonly isSteady?: true;
  /** A cluster may stay in it. In any other state that does not change by itself, a person must act. */
  readonly mayLast?: true;
  /** The user has asked for it, so it is no trouble even when Ready is False. */
  readonly isSuspended?: true;
  /** A cluster that took writes, or whose start has failed, gets a warning although this may pass by itself. */
  readonly isOutage?: true;
  /** A phase of `spec.sleep`, in which members are missing on purpose. */
  readonly isOfSleep?: true;
  /** From here, a cluster without clients falls asleep. */
  readonly maySleep?: true;
  /** The members are about to stop, and wait for the archive until a timeout. */
  readonly stopsMembers?: true;
  /** The message names unsafe settings too: one may be the cause, or the state can last and would hide it. */
  readonly namesUnsafe?: true;
  /** The spec is not applied, although `observedGeneration` follows it. */
  readonly holdsSpec?: true;
}

export const TRAITS: Readonly<Record<State, Traits>> = {
  Paused: { health: 'pending', mayLast: true, isSuspended: true, holdsSpec: true },
  Invalid: { health: 'degraded', namesUnsafe: true, holdsSpec: true },
  NameConflict: { health: 'degraded', holdsSpec: true },
  Hibernated: { health: 'ready', mayLast: true, isSuspended: true, namesUnsafe: true },
  Hibernating: { health: 'pending', stopsMembers: true },
  FallingAsleep: { health: 'ready', isOfSleep: true, stopsMembers: true },
  Asleep: { health: 'ready', mayLast: true, isOfSleep: true, namesUnsafe: true },
  Waking: { health: 'ready', isOfSleep: true },
  Restoring: { health: 'pending' },
  WaitingForVelero: { health: 'pending', holdsSpec: true },
  LockedOut: { health: 'pending' },
  WaitingForPods: { health: 'pending' },
  QuorumLost: { health: 'degraded', isOutage: true },
  FullOutage: { health: 'degraded', isOutage: true, namesUnsafe: true },
  NotBootstrapped: { health: 'pending' },
  Starting: { health: 'pending' },
  ApplyingBacklog: { health: 'pending' },
  Errant: { health: 'degraded', namesUnsafe: true },
  TablesDiffer: { health: 'degraded', namesUnsafe: true },
  Comparing: { health: 'pending', namesUnsafe: true },
  Joining: { health: 'pending', namesUnsafe: true },
  Initializing: { health: 'pending' },
  ScalingDown: { health: 'pending' },
  ScalingUp: { health: 'pending' },
  RollingOut: { health: 'pending' },
  SwitchingOver: { health: 'pending' },
  Fencing: { health: 'pending' },
  NotWritable: { health: 'pending' },
  InitSqlFailed: { health: 'degraded' },
  StorageDegraded: { health: 'degraded' },
  Unsafe: { health: 'degraded' },
  AgentFailing: { health: 'degraded' },
  FollowBroken: { health: 'degraded', namesUnsafe: true },
  Promoting: { health: 'pending', namesUnsafe: true },
  Following: { health: 'ready', isSteady: true, mayLast: true },
  ReplicaLagging: { health: 'degraded' },
  ReadOnly: { health: 'ready', isSteady: true, mayLast: true, maySleep: true },
  Healthy: { health: 'ready', isSteady: true, mayLast: true, maySleep: true },
};

const isState = (reason: string): reason is State => Object.hasOwn(TRAITS, reason);

/** For a reason that was read from a status. Undefined for the state of a later release. */
export const traitsOf = (reason: string): Traits | undefined =>
  isState(reason) ? TRAITS[reason] : undefined;
