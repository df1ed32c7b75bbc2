/**
 * Stops the receiver of a catch-up once its relay log takes a tenth of the volume, because a donor sends its
 * log much faster than the member applies it. The reconciler starts the channel again when that is applied.
 */
import { Background } from './background-runner.ts';
import { maxRelayLogBytes } from './relay-log-limit.ts';
import type { Context, Task } from './task-types.ts';

export interface CatchUpPort {
  /** Returns the size of the relay log while a catch-up receives transactions, and otherwise 0. */
  relayLogBytes(): Promise<number>;
  stopReceiver(): Promise<void>;
}

export function limitingCatchUpRelayLog({ published }: Context, port: CatchUpPort): Task {
  const check = new Background();

  return ({ isCatchingUp }) => {
    const result = check.take();
    if (result?.ok === false) throw result.error;
    const volume = published('storage');
    if (!isCatchingUp || !volume || check.isRunning) return;
    check.start(async () => {
      if ((await port.relayLogBytes()) > maxRelayLogBytes(volume.bytes)) await port.stopReceiver();
    });
  };
}
