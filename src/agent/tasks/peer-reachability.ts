/**
 * Tests, at the reconciler's request, whether this pod can reach another member's administrative port, and
 * publishes the result.
 */
import { type HostAndPort, probeResult } from '../../mysql/group/admin-port-probe-sql.ts';
import { withTimeout } from '../../util/with-timeout.ts';
import type { Context, Task } from './task-types.ts';

export interface PeerReachabilityPort {
  /** Returns the addresses to test, by the id of the reconciler's session that requests each test. */
  requests(): Promise<ReadonlyMap<string, HostAndPort>>;
  /** Returns true if a login at the address succeeds. It never rejects. */
  reaches(address: HostAndPort): Promise<boolean>;
}

/**
 * How long the agent's main loop waits for new tests of the connection to other members. The group's
 * bootstrap waits for the results, so quick ones are reported without the delay of another iteration.
 */
const WAIT_MS = 250;

export function testingPeerReachability({ clock, publish }: Context, port: PeerReachabilityPort): Task {
  const probes = new Map<string, { result?: string }>();

  async function start([id, address]: readonly [string, HostAndPort]): Promise<void> {
    const probe: { result?: string } = {};
    probes.set(id, probe);
    probe.result = probeResult(id, await port.reaches(address));
  }

  return async () => {
    const requests = await port.requests();
    for (const id of probes.keys()) if (!requests.has(id)) probes.delete(id);
    const started = [...requests].filter(([id]) => !probes.has(id)).map(start);
    if (started.length > 0) await withTimeout(Promise.all(started), WAIT_MS, undefined, clock);
    const results = [...probes.values()].flatMap(({ result }) => result ?? []);
    publish('probes', results);
  };
}
