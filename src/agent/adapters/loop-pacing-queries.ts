/**
 * Provides the interval of the agent's main loop, and two cheap queries that detect new transactions and a
 * change of role while the loop pauses.
 */
import type { PacingPort } from '../tasks/loop-pacing.ts';
import type { PodContext } from './shared-dependencies.ts';

export const pacingPort = ({ server, duration }: PodContext): PacingPort => ({
  interval: duration('TICK_SECONDS', 1),
  alertFor: duration('ALERT_SECONDS', 15),
  executedDigest: async () => (await server.value('SELECT CRC32(@@global.gtid_executed)')) ?? '',
  isSuperReadOnly: async () => (await server.value('SELECT @@global.super_read_only')) === '1',
});
