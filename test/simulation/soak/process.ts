/** Starts the process of the function, carries out its calls to the members, and measures it. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { Members } from '../../../src/mysql/members-interface.ts';
import { nodeOptions } from '../../support/node-options.ts';
import type { Measured } from './function.ts';
import { answer, type Call } from './members.ts';

export interface FunctionProcess extends AsyncDisposable {
  readonly sink: string;
  /** Rejects when the process has ended. */
  measure(): Promise<Measured>;
  /** For tests of the soak itself. */
  kill(): void;
}

type Message = Call | { readonly port: number } | { readonly measured: Measured };

export async function startProcess(api: string, members: Members): Promise<FunctionProcess> {
  const child = fork(fileURLToPath(new URL('function.ts', import.meta.url)), [api], {
    serialization: 'advanced',
    execArgv: ['--expose-gc', ...nodeOptions('reconcile').split(' ')],
  });
  const ended = once(child, 'exit').then(([code, signal]) => {
    throw new Error(`the function's process ended with ${code ?? signal}`);
  });
  // everybody who waits for an answer gets this error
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
    measure: async () => {
      const reply = next('measured');
      if (child.connected) child.send({ measure: true });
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
