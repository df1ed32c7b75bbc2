/** Reads and stops the receiver of the channel through which this member catches up with its group. */
import { FOR_CATCH_UP } from '../../mysql/group/catch-up-state.ts';
import { ignoreMissingChannel } from '../../mysql/group/pause-follower-channel.ts';
import type { CatchUpPort } from '../tasks/limit-catch-up-relay-log.ts';
import type { PodContext } from './shared-dependencies.ts';

export function catchUpPort({ server }: PodContext): CatchUpPort {
  const onChannel = (statement: string) =>
    server.inSession(undefined, (sql) =>
      sql.rows(`${statement} ${FOR_CATCH_UP}`).catch(ignoreMissingChannel),
    );
  return {
    async relayLogBytes() {
      const [channel] = (await onChannel('SHOW REPLICA STATUS')) ?? [];
      return channel?.Replica_IO_Running === 'Yes' ? Number(channel.Relay_Log_Space) : 0;
    },
    async stopReceiver() {
      await onChannel('STOP REPLICA IO_THREAD');
    },
  };
}
