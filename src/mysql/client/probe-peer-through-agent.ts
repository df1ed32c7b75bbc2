/**
 * Has a member's agent test the connection to another member's administrative port, and polls for the result.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { readValue } from '../agent-protocol/agent-published-values.ts';
import {
  ANNOUNCE_PROBE,
  type HostAndPort,
  probeResult,
  requestProbe,
} from '../group/admin-port-probe-sql.ts';
import { readAgentValues } from '../report/agent-values.ts';
import type { MemberSession } from '../sql/member-session.ts';

const POLL_MS = 100;

/**
 * True if this member's agent can log in at the address. Polls until the agent responds or the session ends.
 */
export async function agentReachesPeer(session: MemberSession, address: HostAndPort): Promise<boolean> {
  const { server } = session;
  const id = String(await server.value('SELECT CONNECTION_ID()'));
  await server.query(requestProbe(address));
  for (;;) {
    // Take the named lock that tells the agent that a request is waiting. Retry on each poll, because another
    // session's request may have held the lock until now.
    await server.query(ANNOUNCE_PROBE);
    await sleep(POLL_MS);
    const results = readValue(await readAgentValues(session), 'probes') ?? [];
    for (const isOpen of [true, false]) if (results.includes(probeResult(id, isOpen))) return isOpen;
  }
}
