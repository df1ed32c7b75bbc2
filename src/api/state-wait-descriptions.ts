/**
 * Describes, for the generated reference, how long each state can wait and what its message reports. The
 * compiler requires a row for every state. The table is separate from state-traits.ts to keep its text out of
 * the bundles.
 */
import type { State } from './reasons.ts';

/**
 * Describes the wait in one state. Every wait has a time limit (`bound`), or a status message that names what
 * to fix (`names`), or both. `progress` says how progress is reported.
 */
export type Wait = { readonly progress?: string } & (
  | { readonly bound: string; readonly names?: string }
  | { readonly bound?: undefined; readonly names: string }
);

const FOR_SESSIONS = {
  bound: 'the [grace period](../user/high-availability.md#open-transactions) for sessions; none for long DDL',
  names: 'the member, its sessions, and those that block them',
  progress: 'their ages',
};
const FOR_MEMBERS = {
  names: 'the missing members and why',
  progress: "of a crash recovery, in the pod's log",
};

/**
 * Describes what a Mysql waits for in each state, and for how long. Undefined marks a stable state that waits
 * for nothing.
 */
export const WAITS: Readonly<Record<State, Wait | undefined>> = {
  Paused: undefined,
  Invalid: { names: 'the field or variable' },
  NameConflict: { names: 'the object' },
  Hibernated: undefined,
  Hibernating: {
    bound: 'two minutes for the archive, or longer for a backup if the bucket has lost objects',
    names: 'the pods that do not terminate',
  },
  FallingAsleep: {
    bound: 'cancelled when a client connects or the archive fails',
    names: 'the pods that do not terminate',
  },
  Asleep: undefined,
  Waking: { bound: 'two minutes, then the state of the cause' },
  Restoring: {
    bound: 'none while it makes progress; a step fails after 30 minutes without any',
    names: 'the Job, or the volume claims in the way',
    progress: "percent of the download; of a clone, seed or replay, in the Job's log",
  },
  WaitingForVelero: { names: 'the Secrets and volume claims, and how to go on without them' },
  LockedOut: { names: 'the members and their errors' },
  WaitingForPods: { names: 'the pods or sidecars, and why' },
  QuorumLost: FOR_MEMBERS,
  FullOutage: FOR_MEMBERS,
  NotBootstrapped: { names: FOR_MEMBERS.names },
  Starting: { ...FOR_MEMBERS, bound: 'five minutes for a node and five for the server, then FullOutage' },
  ApplyingBacklog: { names: 'the new primary', progress: 'its backlog' },
  Errant: { names: 'the member and its transactions' },
  TablesDiffer: { names: 'the members that differ' },
  Comparing: { names: 'the member with evidence of unlogged writes', progress: 'tables done' },
  NetworkDegraded: { names: 'the members that cannot reach each other' },
  Joining: {
    names: 'the members and their last errors',
    progress: 'percent of a clone, or transactions left to apply; the time left',
  },
  Initializing: { names: 'the file, and sessions that take over 10 s', progress: 'file by file' },
  ScalingDown: FOR_SESSIONS,
  ScalingUp: FOR_SESSIONS,
  RollingOut: { ...FOR_SESSIONS, progress: 'members left to replace' },
  SwitchingOver: FOR_SESSIONS,
  Fencing: FOR_SESSIONS,
  NotWritable: { names: 'the cause and its remedy; the sessions with locks' },
  InitSqlFailed: { names: 'the file and its error' },
  StorageDegraded: { names: 'the member and the remedy' },
  ReplicaLagging: { names: 'the members that lag', progress: 'their lag, in `status.members`' },
  Unsafe: { names: 'the member and its setting, or why rows cannot be compared' },
  AgentFailing: { names: 'the pod and the cause' },
  FollowBroken: { names: 'the cause and its remedy' },
  Promoting: {
    names: 'what to do on the upstream, or the differences',
    progress: 'the comparison and the lag',
  },
  Following: undefined,
  ReadOnly: undefined,
  Healthy: undefined,
};
