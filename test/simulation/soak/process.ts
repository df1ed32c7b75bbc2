/** Starts the reconciler as a child process, serves its calls to the simulated members, and measures it. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { Members } from '../../../src/mysql/members-interface.ts';
import { variablesOf } from '../../support/node-options.ts';
import type { Measured } from './function.ts';
import { answer, type Call } from './members.ts';
import type { RealServer } from './real-sessions.ts';

export interface FunctionProcess extends AsyncDisposable {
  readonly sink: string;
  /** Returns the process's memory, CPU time and handles. Rejects if the process has exited. */
  measure(collectsGarbage?: boolean): Promise<Measured>;
  /** Kills the reconciler's process, so that a test can check that the soak test notices. */
  kill(): void;
}

type Message = Call | { readonly port: number } | { readonly measured: Measured };

export async function startProcess(
  api: string,
  members: Members,
  real?: RealServer,
): Promise<FunctionProcess> {
  const args = real ? [api, JSON.stringify(real)] : [api];
  const child = fork(fileURLToPath(new URL('function.ts', import.meta.url)), args, {
    serialization: 'advanced',
    execArgv: ['--expose-gc'],
    env: { ...process.env, ...variablesOf('reconcile') },
  });
  const ended = once(child, 'exit').then(([code, signal]) => {
    throw new Error(`the function's process ended with ${code ?? signal}`);
  });
  // Avoid an unhandled rejection when the reconciler's process exits. Its exit is an error only while a
  // caller waits for its answer.
  ended.catch(() => undefined);
  const next = <K extends 'port' | 'measured'>(key: K) =>
    Promise.race([
      ended,
      new Promise<Extract<Message, Record<K, unknown>>>((resolve) => {
        const take = (message: Message) => {
          if (!(key in message)) return;
          child.off('message', take);
          resolve(message as Extract<Message, Record<K, unknown>>);
        };
        child.on('message', take);
      }),
    ]);
  child.on('message', (message: Message) => {
    if ('call' in message) void answer(members, message, child);
  });
  const { port } = await next('port');
  return {
    sink: `http://127.0.0.1:${port}/`,
    measure: async (collectsGarbage = true) => {
      const reply = next('measured');
      if (child.connected) child.send({ measure: collectsGarbage });
      return (await reply).measured;
    },
    kill: () => void child.kill('SIGKILL'),
    [Symbol.asyncDispose]: async () => {
      if (child.exitCode !== null || child.signalCode !== null) return;
      child.kill('SIGKILL');
      await once(child, 'exit');
    },
  };
}
