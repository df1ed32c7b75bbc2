/** The pods of spec.pooler, and whether a login through each reaches the primary. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { conditionOf, type Mysql } from '../../../api/mysql.ts';
import { poolerSelector, SQL_PORT } from '../../../api/names.ts';
import { isReady } from '../../../api/ready.ts';
import type { Cluster, Live } from '../../../kubernetes/cluster.ts';
import { type Login, logInThrough, type PoolerLogin } from '../../../mysql/accounts/pooler-login.ts';
import type { Access, MemberReport } from '../../../mysql/members.ts';

export type AskPooler = (
  address: string,
  access: Access,
  signal: AbortSignal,
  mayBeRouter: boolean,
) => Promise<PoolerLogin>;

export const askPooler: AskPooler = (address, ...rest) => logInThrough(address, SQL_PORT, ...rest);

export interface PoolerPasswords {
  /** `lacksPassword` of the pod's report. Undefined: it gives none. */
  lacking(address: string, signal: AbortSignal): Promise<readonly string[] | undefined>;
  /** Returns at once: the login may wait for a wake, which takes further reconciles. */
  send(address: string, login: Login, access: Access): void;
}

export interface SeenPooler {
  readonly pod: Live<Pod>;
  /** Undefined: it was not tried. */
  readonly login: PoolerLogin | undefined;
  /** User names that unauthenticated clients have sent. Undefined: it was not asked, or gave no report. */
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
  readonly sleepNote: object | undefined;
}

/** While the primary changes, a pod's timeout would delay that. */
const keepsPrimary = ({ mysql: { status }, reports }: Seen): boolean =>
  reports.some((one) => one.answered && one.role === 'PRIMARY' && one.name === status?.primary);

/** Only at rest: a login would wake a sleeping Mysql, and wait for a planned change. */
const isAtRest = ({ mysql: { metadata, status }, sleepNote }: Seen): boolean =>
  !sleepNote &&
  status?.observedGeneration === metadata.generation &&
  conditionOf(status, 'Progressing')?.status === 'False';

export interface PoolerSources {
  readonly pooler?: AskPooler | undefined;
  readonly poolerPasswords?: PoolerPasswords | undefined;
}

export function tryPoolers(
  pods: readonly Live<Pod>[],
  seen: Seen,
  { pooler, poolerPasswords }: PoolerSources,
  signal: AbortSignal,
): Promise<readonly SeenPooler[]> {
  const mayAsk = seen.sleepNote !== undefined || keepsPrimary(seen);
  const access = isAtRest(seen) && seen.access;
  return Promise.all(
    pods.map(async (pod) => {
      const address = mayAsk && isReady(pod) && pod.status?.podIP;
      if (!address) return { pod, login: undefined };
      const lacksPassword = await poolerPasswords?.lacking(address, signal);
      const login = access ? await pooler?.(address, access, signal, lacksPassword === undefined) : undefined;
      return { pod, login, lacksPassword };
    }),
  );
}
