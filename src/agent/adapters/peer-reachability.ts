/**
 * Reads the reconciler's requests to test the connection to another member, and runs those tests. Each test
 * is a full login, because a service mesh proxy accepts connections that it will not forward.
 */
import { PROBE_REQUESTS } from '../../mysql/group/admin-port-probe-sql.ts';
import { inSession } from '../../mysql/sql/session.ts';
import type { PeerReachabilityPort } from '../tasks/peer-reachability.ts';
import { peerLogin } from './peer-login.ts';
import type { PodContext } from './shared-dependencies.ts';

const TIMEOUT_MS = 2_000;

export const peerReachabilityPort = ({ server, folders }: PodContext): PeerReachabilityPort => ({
  async requests() {
    const rows = server.isProbeAnnounced ? await server.rows(PROBE_REQUESTS) : [];
    return new Map(
      rows.map(({ id, address }) => {
        const [host = '', port] = String(address).split(' ');
        return [String(id), { host, port: Number(port) }];
      }),
    );
  },
  async reaches(address) {
    try {
      return await inSession({ ...peerLogin(folders, address), timeout: TIMEOUT_MS }, async () => true);
    } catch {
      return false;
    }
  },
});
