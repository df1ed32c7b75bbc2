/** Tries the Secret's password for root whenever an account may have changed, and publishes the outcome. */
import type { RootLogin } from '../../../mysql/agent-protocol/root-login-result-codec.ts';
import { Background } from '../background-runner.ts';
import type { Context, Task } from '../task-types.ts';
import type { SystemPasswordRotation } from './rotate-system-account-passwords.ts';

export interface RootPort {
  /** Returns the number of account management statements so far. A statement is counted when it begins. */
  accountStatements(): Promise<number>;
  /**
   * Tries to log in as root. Rejects if the attempt fails in a way that does not show whether the password is
   * right.
   */
  tryRoot(signal: AbortSignal): Promise<RootLogin>;
}

export function checkingRoot(
  context: Context,
  port: RootPort,
  rotation: Pick<SystemPasswordRotation, 'attempted' | 'isRunning'>,
): Task {
  const login = new Background();
  const last = context.remembered<RootLogin>('root');
  let seen = '';
  let tried = '';
  // If the login failed before the agent restarted, report that to the reconciler at once. Otherwise its
  // warning would disappear until the login has been tried again.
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
    // Try the login only when the count of account statements is the same in two consecutive checks. The
    // server counts a statement when it begins, so a new ALTER USER may not have taken effect yet.
    if (current !== seen) seen = current;
    else if (current !== tried) {
      tried = current;
      login.start(tryRoot);
    }
  };
}
