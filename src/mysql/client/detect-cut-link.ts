/** Reads whether a member that is about to join has a cut link to another member (docs/adr/0056). */
import { setTimeout as sleep } from 'node:timers/promises';
import { readValue } from '../agent-protocol/agent-published-values.ts';
import { canCatchUp } from '../group/catch-up-state.ts';
import { readAgentValues } from '../report/agent-values.ts';
import type { MemberSession } from '../sql/member-session.ts';

const POLL_MS = 200;
const MAX_POLLS = 15;

/** Selects a row if Group Replication has stopped within the last seconds. The query needs MySQL 8.0.22. */
const HAS_JUST_STOPPED =
  "SELECT 1 FROM performance_schema.error_log WHERE ERROR_CODE = 'MY-011651' AND LOGGED > NOW(6) - INTERVAL 3 SECOND LIMIT 1";

/**
 * True if the member's agent reports a cut link. A long STOP GROUP_REPLICATION costs the agent its session
 * and thereby its published values, so the agent then gets some seconds to publish them again.
 */
export async function reportsCutLink(session: MemberSession): Promise<boolean> {
  const hasJustStopped = async () =>
    canCatchUp(session.version) && (await session.server.value(HAS_JUST_STOPPED)) === '1';
  let values = await readAgentValues(session);
  for (let polls = 0; polls < MAX_POLLS; polls += 1) {
    if (Object.keys(values).length > 0 || !(await hasJustStopped())) break;
    await sleep(POLL_MS);
    values = await readAgentValues(session);
  }
  return Boolean(readValue(values, 'cut_off_from'));
}
