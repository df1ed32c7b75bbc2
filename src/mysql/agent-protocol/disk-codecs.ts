/**
 * Defines what an agent publishes about a volume that hangs, and how it asks another member's agent to show
 * that its own volume works (docs/adr/0055).
 */
import { type Codec, json } from './agent-value-codecs.ts';

export interface DiskHealth {
  /** True while the agent's test write to the member's volume hangs. */
  readonly isStalled?: true;
  /** True for an hour after the agent has killed its server because the volume hung. */
  readonly hasLeft?: true;
}

export const diskHealth: Codec<DiskHealth> = json(() => true);

const LOCK = "'mysql_operator_test_writes'";

/** Asks a member's agent for a test write in each tick, for as long as this session lasts. */
export const REQUEST_TEST_WRITES = `DO GET_LOCK(${LOCK}, 0)`;
export const ARE_TEST_WRITES_REQUESTED = `IS_USED_LOCK(${LOCK}) IS NOT NULL`;
