/** Makes the server present the mounted certificate when that has changed. Also after each start, as the init_file may have ended before it came to that. */
import { Background } from './background.ts';
import type { Context, Task } from './task.ts';

export interface TlsPort {
  /** A digest of the certificate, its key and its CA. Undefined: none is mounted. */
  mountedPair(): string | undefined;
  /** Resolves with the server's words if it refuses the pair. */
  reload(signal: AbortSignal): Promise<string | undefined>;
}

export function reloadingTls({ log }: Context, port: TlsPort): Task {
  const reload = new Background();
  let offered: { readonly pair: string; readonly connection: number } | undefined;

  return ({ state, connection, isFull }) => {
    if (state === 'DOWN' || !isFull || reload.isRunning) return;
    if (reload.take()?.ok === false) offered = undefined;
    const pair = port.mountedPair();
    if (pair === undefined || (pair === offered?.pair && connection === offered.connection)) return;
    offered = { pair, connection };
    reload.start(async (signal) => {
      // a pair that the server refuses is left until it changes: the one before it is still shown
      const refusal = await port.reload(signal);
      if (refusal !== undefined) log(`the mounted certificate is not taken: ${refusal}`);
    });
  };
}
