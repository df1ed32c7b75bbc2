/**
 * Defines the snapshot on which every decision is based: a Mysql, the objects that it owns and its member
 * reports, as plain data.
 */
import type { PersistentVolumeClaim, Pod, Secret } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import type { SleepRecord } from '../../api/sleep-state-annotation.ts';
import type { GivenPassword } from '../../api/spec-users.ts';
import type { Live } from '../../kubernetes/client-interface.ts';
import type { Access, AccountsReview, MemberReport } from '../../mysql/members-interface.ts';
import type { PodDefaults } from '../desired/operator-settings-types.ts';
import type { LiveOwnedObjects } from '../desired/owned-objects-table.ts';
import type { TlsKeyPair } from '../desired/validate-tls-key-pair.ts';
import type { SeenPooler } from '../features/pooler/observe.ts';
import type { SeenDoorbell } from '../features/sleep/observe-doorbells.ts';
import type { Jobs, SeenBackup } from './jobs.ts';
import type { SeenSource } from './sources.ts';

/** Describes the running reconciler process. */
/**
 * The comparison of the primary's accounts with spec.users, or why it has failed. `checksum` covers the
 * accounts and the wanted users that were compared.
 */
export type ReviewedAccounts =
  (AccountsReview & { readonly checksum: string }) | { readonly failure: string };

export interface Operator {
  readonly startedAt: Date;
  /** The digest of the agent's code in this process's image (src/runtime/agent-build-digest.ts). */
  readonly build?: string | undefined;
}

export interface Observed {
  readonly mysql: Mysql;
  readonly children: LiveOwnedObjects;
  /**
   * The pods of the live StatefulSet and orphaned pods with a member's name, sorted by ordinal. Terminating
   * pods are included.
   */
  readonly pods: readonly Live<Pod>[];
  /** The names of the pods that an earlier StatefulSet of the same name has left to garbage collection. */
  readonly leftoverPods: readonly string[];
  /**
   * The members' volume claims, sorted by ordinal. Ordinals can be missing, so an index is not an ordinal.
   */
  readonly claims: readonly Live<PersistentVolumeClaim>[];
  /**
   * The connection Secrets `<name>-<user>` of the spec's users, keyed by Secret name, including any that the
   * Mysql does not own.
   */
  readonly bindings: Readonly<Record<string, Live<Secret>>>;
  /** The passwords of the users that have a `passwordSecret`, by user name. */
  readonly passwords?: Readonly<Record<string, GivenPassword>> | undefined;
  /** The Secret that spec.tlsSecret names. */
  readonly givenTls: Live<Secret> | undefined;
  /** A new certificate and key for the members, or undefined if they keep their current ones. */
  readonly pair: TlsKeyPair | undefined;
  /** The member report of each pod that has an address, in the order of `pods`. */
  readonly reports: readonly MemberReport[];
  /** The comparison of the primary's accounts with spec.users, if the one in the status is outdated. */
  readonly accounts?: ReviewedAccounts | undefined;
  /** True if no member has replied, and a NetworkPolicy restricts ingress to their pods. */
  readonly mayBeIsolated?: boolean;
  /**
   * The operator's MySQL accounts and the group name. Undefined while the credentials Secret is incomplete.
   */
  readonly access: Access | undefined;
  /**
   * The messages of the latest Warning Events of the StatefulSet, its pods and the Jobs' pods, by object UID.
   */
  readonly warnings: Readonly<Record<string, string>>;
  /** The state of the backup, restore and verification Jobs. */
  readonly jobs: Jobs;
  /** A backup that cannot wait for the schedule, or undefined if none is due. */
  readonly dueBackup: SeenBackup | undefined;
  readonly sleepRecord: SleepRecord | undefined;
  readonly doorbells: readonly SeenDoorbell[];
  readonly poolers?: readonly SeenPooler[];
  /** The Mysql's MysqlSources. They are read only if it has their user. */
  readonly sources?: readonly SeenSource[];
  readonly podDefaults?: PodDefaults | undefined;
  readonly operator?: Operator | undefined;
  /** The time of the observation, from the injected clock. */
  readonly at: Date;
  /** True if the owned objects, claims and Secrets come from the cache, and so may be some seconds old. */
  readonly usedCache: boolean;
}
