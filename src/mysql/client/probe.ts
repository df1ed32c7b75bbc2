import { setTimeout as sleep } from 'node:timers/promises';
import { type Address, ANNOUNCE_PROBE, probeResult, requestProbe } from '../group/probe.ts';
import { readValue } from '../protocol/values.ts';
import { readPublished } from '../report/agent.ts';
import type { MemberSession } from '../sql/member.ts';

const POLL_MS = 100;

/** Whether this member's agent gets in at the address. Without an answer, it waits until the session ends. */
export async function agentReaches(session: MemberSession, address: Address): Promise<boolean> {
  const { server } = session;
  const id = String(await server.value('SELECT CONNECTION_ID()'));
  await server.query(requestProbe(address));
  for (;;) {
    // another request may have held the lock so far
    await server.query(ANNOUNCE_PROBE);
    await sleep(POLL_MS);
    const results = readValue(await readPublished(session), 'probes') ?? [];
    for (const isOpen of [true, false]) if (results.includes(probeResult(id, isOpen))) return isOpen;
  }
}
