/** One live snapshot as plain data: a Mysql, the objects that it owns, and what its members say. Every decision rests on it alone. */
import type { PersistentVolumeClaim, Pod, Secret } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import type { SleepNote } from '../../api/sleep.ts';
import type { GivenPassword } from '../../api/users.ts';
import type { Live } from '../../kubernetes/cluster.ts';
import type { Access, MemberReport } from '../../mysql/members.ts';
import type { Children } from '../desired/owned.ts';
import type { Pair } from '../desired/pair.ts';
import type { PodDefaults } from '../desired/settings.ts';
import type { SeenPooler } from '../features/pooler/observe.ts';
import type { SeenDoorbell } from '../features/sleep/observe-doorbells.ts';
import type { Jobs, SeenBackup } from './jobs.ts';

/** The process that reconciles. */
export interface Operator {
  readonly startedAt: Date;
  /** Of the agent in its image (runtime/agent-build.ts). */
  readonly build?: string | undefined;
}

export interface Observed {
  readonly mysql: Mysql;
  readonly children: Children;
  /** By ordinal: the pods of the live StatefulSet, and pods with a member's name that nobody controls. Pods that are being deleted too. */
  readonly pods: readonly Live<Pod>[];
  /** Names of pods that an earlier StatefulSet of the same name has left behind: garbage collection ends them. */
  readonly leftovers: readonly string[];
  /** The cluster's volume claims, by ordinal. */
  readonly claims: readonly Live<PersistentVolumeClaim>[];
  /** By name: the Secrets `<name>-<user>` of the users in the spec, those of somebody else included. */
  readonly bindings: Readonly<Record<string, Live<Secret>>>;
  /** By name, for the users with a passwordSecret. */
  readonly passwords?: Readonly<Record<string, GivenPassword>> | undefined;
  /** The Secret that spec.tlsSecret names. */
  readonly givenTls: Live<Secret> | undefined;
  /** The certificate that the members are to show from now on. Undefined: the one that they have. */
  readonly pair: Pair | undefined;
  /** What each pod that has an address said, in the order of `pods`. */
  readonly reports: readonly MemberReport[];
  /** No member has replied, and a NetworkPolicy restricts ingress to their pods. */
  readonly mayBeIsolated?: boolean;
  /** Accounts and group name; undefined while there is no complete Secret. */
  readonly access: Access | undefined;
  /** What Events alone tell of the StatefulSet, its pods and those of Jobs, by their uids (warnings.ts). */
  readonly warnings: Readonly<Record<string, string>>;
  /** Of the Jobs that back up, restore and verify. */
  readonly jobs: Jobs;
  /** A backup that cannot wait for the schedule. Undefined: none is due. */
  readonly dueBackup: SeenBackup | undefined;
  readonly sleepNote: SleepNote | undefined;
  readonly doorbells: readonly SeenDoorbell[];
  readonly poolers?: readonly SeenPooler[];
  readonly podDefaults?: PodDefaults | undefined;
  readonly operator?: Operator | undefined;
  /** When this was observed (injected clock). */
  readonly at: Date;
  /** An earlier reconcile read the children and the claims, some seconds ago (recent.ts). */
  readonly isPartlyRemembered: boolean;
}
