/** The pods of spec.pooler, and whether a login through each reaches the primary. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { conditionOf, type Mysql } from '../../../api/mysql.ts';
import { poolerSelector, SQL_PORT } from '../../../api/names.ts';
import { isReady } from '../../../api/ready.ts';
import type { Cluster, Live } from '../../../kubernetes/cluster.ts';
import { logInThrough, type PoolerLogin } from '../../../mysql/accounts/pooler-login.ts';
import type { Access, MemberReport } from '../../../mysql/members.ts';

export type AskPooler = (address: string, access: Access, signal: AbortSignal) => Promise<PoolerLogin>;

export const askPooler: AskPooler = (address, ...rest) => logInThrough(address, SQL_PORT, ...rest);

export interface SeenPooler {
  readonly pod: Live<Pod>;
  /** Undefined: it was not tried. */
  readonly login: PoolerLogin | undefined;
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

/** Only at rest: a login would wake a sleeping Mysql, and its timeout would delay a change of the primary. */
const mayLogIn = ({ mysql: { metadata, status }, reports, sleepNote }: Seen): boolean =>
  !sleepNote &&
  status?.observedGeneration === metadata.generation &&
  conditionOf(status, 'Progressing')?.status === 'False' &&
  reports.some((one) => one.answered && one.role === 'PRIMARY' && one.name === status.primary);

export function tryPoolers(
  pods: readonly Live<Pod>[],
  seen: Seen,
  ask: AskPooler | undefined,
  signal: AbortSignal,
): Promise<readonly SeenPooler[]> {
  const access = mayLogIn(seen) && seen.access;
  return Promise.all(
    pods.map(async (pod) => {
      const address = isReady(pod) && pod.status?.podIP;
      return { pod, login: access && address ? await ask?.(address, access, signal) : undefined };
    }),
  );
}
