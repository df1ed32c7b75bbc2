/**
 * A client with neither TLS nor the public key sends only a proof of its password, which a pooler cannot pass on.
 * So the operator logs in as that user first, as it does to fill a server's cache.
 */
import { POOLER_STATUS_PORT, SQL_PORT } from '../../../api/names.ts';
import { sendPassword } from '../../../mysql/accounts/pooler-login.ts';
import type { WantedUser } from '../../../mysql/members.ts';
import { askPod } from '../../observe/ask-pod.ts';
import type { Observed } from '../../observe/observed.ts';
import type { PoolerPasswords } from './observe.ts';

interface Ports {
  readonly host: string;
  readonly sql: number;
  readonly status: number;
}

const REPORT_TIMEOUT_MS = 500;
const MOST_REPORT_BYTES = 32_768;

/** `reach`: for pods that are not at their address and ports. */
export const poolerPasswords = (
  reach = (host: string): Ports => ({ host, sql: SQL_PORT, status: POOLER_STATUS_PORT }),
): PoolerPasswords => ({
  async lacking(address, signal) {
    const { host, status: port } = reach(address);
    const question = { address: host, port, path: '/', timeout: REPORT_TIMEOUT_MS };
    const names = (await askPod({ ...question, maxBytes: MOST_REPORT_BYTES }, signal))?.lacksPassword;
    return Array.isArray(names) ? names.filter((name) => typeof name === 'string') : undefined;
  },
  send(address, login, { certificates }) {
    const { host, sql: port } = reach(address);
    void sendPassword({ host, port, certificates }, login);
  },
});

/** `users`: only those whose password the server has taken. */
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
