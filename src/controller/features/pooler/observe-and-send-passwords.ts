/**
 * Gives pooler pods the passwords that they lack. A client with neither TLS nor the server's public key sends
 * only a scrambled password, which the pooler cannot use to log in to the server. The operator therefore
 * first logs in to the pod as that user, as it does to fill a server's authentication cache.
 */
import { POOLER_STATUS_PORT, SQL_PORT } from '../../../api/object-names-labels-and-ports.ts';
import { sendPassword } from '../../../mysql/accounts/log-in-through-pooler.ts';
import type { WantedUser } from '../../../mysql/members-interface.ts';
import type { Observed } from '../../observe/observed.ts';
import { queryPod } from '../../observe/pod-http-request.ts';
import type { PoolerPasswords } from './observe.ts';

interface Ports {
  readonly host: string;
  readonly sql: number;
  readonly status: number;
}

const REPORT_TIMEOUT_MS = 500;
const MAX_REPORT_BYTES = 32_768;

/**
 * Creates the client that reads which passwords a pooler pod lacks, and sends them. `reach` maps a pod's IP
 * to its real host and ports, for pods that run as local processes.
 */
export const poolerPasswords = (
  reach = (host: string): Ports => ({ host, sql: SQL_PORT, status: POOLER_STATUS_PORT }),
): PoolerPasswords => ({
  async lacking(address, signal) {
    const { host, status: port } = reach(address);
    const request = { address: host, port, path: '/', timeout: REPORT_TIMEOUT_MS };
    const names = (await queryPod({ ...request, maxBytes: MAX_REPORT_BYTES }, signal))?.lacksPassword;
    return Array.isArray(names) ? names.filter((name) => typeof name === 'string') : undefined;
  },
  send(address, login, { certificates }) {
    const { host, sql: port } = reach(address);
    void sendPassword({ host, port, certificates }, login);
  },
});

/**
 * Logs in to each pooler pod as the users whose password it lacks. `users` must contain only users whose
 * password is already set on the server.
 */
export function sendPasswords(
  { mysql, poolers = [], access }: Observed,
  users: readonly Pick<WantedUser, 'name' | 'password'>[],
  port: PoolerPasswords | undefined,
): void {
  if (!access || mysql.spec.paused) return;
  for (const { pod, lacksPassword = [] } of poolers) {
    const address = pod.status?.podIP;
    for (const { name: user, password } of users)
      if (address && password && lacksPassword.includes(user))
        port?.send(address, { user, password }, access);
  }
}
