/**
 * Measures for the status page how far the members are behind their primary. It queries the servers, because
 * the figure changes too often to be in the status of a Mysql.
 */
import type { Pod, Secret } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../../api/mysql.ts';
import { certificateName, secretName } from '../../../api/object-names-labels-and-ports.ts';
import type { Live } from '../../../kubernetes/client-interface.ts';
import { accessFromSecrets } from '../../../mysql/accounts/credentials-from-secrets.ts';
import { count, parseGtidSet, subtract } from '../../../mysql/gtid.ts';
import { memberOf } from '../../../mysql/member-from-pod.ts';
import type { Members } from '../../../mysql/members-interface.ts';
import { type Api, nameOf, namespaceOf } from '../../fakes/kubernetes/index.ts';

/** For each member's name, the number of the primary's transactions that the member has not executed yet. */
export type Lag = Readonly<Record<string, number>>;

export async function lagOf(api: Api, members: Members, mysql: Mysql, signal: AbortSignal): Promise<Lag> {
  const { namespace, name } = mysql.metadata;
  const secret = (of: string) => api.find(api.kindOf('v1', 'Secret'), namespace, of) as Secret | undefined;
  const access = accessFromSecrets(secret(secretName(name)), secret(certificateName(name)));
  if (!access) return {};
  const known = new Set(mysql.status?.members?.map((member) => member.name));
  const all = api
    .list(api.kindOf('v1', 'Pod'), namespace)
    .filter((pod) => namespaceOf(pod) === namespace && known.has(nameOf(pod)))
    .flatMap((pod) => memberOf(mysql, pod as unknown as Live<Pod>) ?? []);
  const reports = await members.report(all, access, signal);
  const primary = reports.find((report) => report.answered && report.role === 'PRIMARY');
  if (!primary?.answered) return {};
  const executed = parseGtidSet(primary.executed);
  return Object.fromEntries(
    reports.flatMap((report) =>
      report.answered ? [[report.name, count(subtract(executed, parseGtidSet(report.executed)))]] : [],
    ),
  );
}
