/** Tries the Secret's password for root whenever an account may have changed, and publishes the outcome. */
import type { RootLogin } from '../../../mysql/protocol/root.ts';
import { Background } from '../background.ts';
import type { Context, Task } from '../task.ts';
import type { Rotation } from './rotation.ts';

export interface RootPort {
  /** Goes up with each statement that changes an account, when it begins. */
  accountStatements(): Promise<number>;
  /** Rejects when the server gives no answer about the password. */
  tryRoot(signal: AbortSignal): Promise<RootLogin>;
}

export function checkingRoot(
  context: Context,
  port: RootPort,
  rotation: Pick<Rotation, 'attempted' | 'isRunning'>,
): Task {
  const login = new Background();
  const last = context.remembered<RootLogin>('root');
  let [seen, tried] = ['', ''];
  // or the warning would be gone until a new agent has tried
  if (last.get() !== 'ok') context.publish('root', last.get());

  async function tryRoot(signal: AbortSignal): Promise<void> {
    const outcome = await port.tryRoot(signal);
    context.publish('root', outcome, outcome !== 'ok' || context.published('root') !== undefined);
    last.set(outcome);
  }

  return async ({ state, isFull, connection }) => {
    if (state !== 'ONLINE' || !isFull || login.isRunning || rotation.isRunning) return;
    if (login.take()?.ok === false) tried = '';
    const current = `${connection} ${rotation.attempted} ${await port.accountStatements()}`;
    // the effect of a statement may show only in the next check
    if (current !== seen) seen = current;
    else if (current !== tried) {
      tried = current;
      login.start(tryRoot);
    }
  };
}
