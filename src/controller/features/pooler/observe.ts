/** Lists the pooler's pods, and tests whether a login through each of them reaches the primary. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { conditionOf, type Mysql } from '../../../api/mysql.ts';
import { poolerSelector, SQL_PORT } from '../../../api/object-names-labels-and-ports.ts';
import { isReady } from '../../../api/pod-readiness.ts';
import type { Cluster, Live } from '../../../kubernetes/client-interface.ts';
import {
  logInThrough,
  type PoolerLogin,
  type UserCredentials,
} from '../../../mysql/accounts/log-in-through-pooler.ts';
import type { Access, MemberReport } from '../../../mysql/members-interface.ts';

/**
 * Tests a login through one pooler pod.
 *
 * Legacy (pods of ab5f151): Pooler pods of that release run MySQL Router and serve no report, so a test login
 * through a pod without a report is flagged `mayBeRouter`.
 */
export type TestPoolerLogin = (
  address: string,
  access: Access,
  signal: AbortSignal,
  mayBeRouter: boolean,
) => Promise<PoolerLogin>;

export const testPoolerLogin: TestPoolerLogin = (address, ...rest) =>
  logInThrough(address, SQL_PORT, ...rest);

export interface PoolerPasswords {
  /** Returns the users whose password the pod lacks, or undefined if the pod returns no report. */
  lacking(address: string, signal: AbortSignal): Promise<readonly string[] | undefined>;
  /**
   * Starts a login that gives the pod a password, and does not wait for it. The login may block until the
   * Mysql wakes, which takes further reconciles.
   */
  send(address: string, login: UserCredentials, access: Access): void;
}

export interface SeenPooler {
  readonly pod: Live<Pod>;
  /** The result of a test login through the pod, or undefined if none was tried. */
  readonly login: PoolerLogin | undefined;
  /**
   * The users whose password the pooler pod needs in order to log in to MySQL for them. The names come from
   * unauthenticated clients, so they are untrusted. Undefined if the pod was not queried or did not respond.
   */
  readonly lacksPassword?: readonly string[] | undefined;
}

export async function readPoolerPods(
  { metadata: { namespace, name }, spec }: Mysql,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<readonly Live<Pod>[]> {
  const pods = spec.pooler ? await cluster.list('Pod', namespace, poolerSelector(name), signal) : [];
  return pods.filter(
    ({ metadata, status }) =>
      !metadata.deletionTimestamp && status?.phase !== 'Failed' && status?.phase !== 'Succeeded',
  );
}

interface Seen {
  readonly mysql: Mysql;
  readonly reports: readonly MemberReport[];
  readonly access: Access | undefined;
  readonly sleepRecord: object | undefined;
}

/**
 * True if the primary in the status still reports that role. Pooler pods are not queried during a change of
 * the primary, because a timeout would delay the change.
 */
const keepsPrimary = ({ mysql: { status }, reports }: Seen): boolean =>
  reports.some((one) => one.answered && one.role === 'PRIMARY' && one.name === status?.primary);

/**
 * True if the Mysql is awake and no change is in progress. A test login is tried only then, because it would
 * wake a sleeping Mysql or block during a planned change.
 */
const isSteady = ({ mysql: { metadata, status }, sleepRecord }: Seen): boolean =>
  !sleepRecord &&
  status?.observedGeneration === metadata.generation &&
  conditionOf(status, 'Progressing')?.status === 'False';

export interface PoolerSources {
  readonly pooler?: TestPoolerLogin | undefined;
  readonly poolerPasswords?: PoolerPasswords | undefined;
}

export function testPoolerPodLogins(
  pods: readonly Live<Pod>[],
  seen: Seen,
  { pooler, poolerPasswords }: PoolerSources,
  signal: AbortSignal,
): Promise<readonly SeenPooler[]> {
  const mayQuery = seen.sleepRecord !== undefined || keepsPrimary(seen);
  const access = isSteady(seen) && seen.access;
  return Promise.all(
    pods.map(async (pod) => {
      const address = mayQuery && isReady(pod) && pod.status?.podIP;
      if (!address) return { pod, login: undefined };
      const lacksPassword = await poolerPasswords?.lacking(address, signal);
      const login = access ? await pooler?.(address, access, signal, lacksPassword === undefined) : undefined;
      return { pod, login, lacksPassword };
    }),
  );
}
