/** The processes of the benchmark: the stub API server, the function in several forms, and a bare server to compare with. */
import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { fileURLToPath } from 'node:url';
import { nodeOptions } from '../support/node-options.ts';
import type { Command, Counts } from './stub.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

export interface Stub extends AsyncDisposable {
  readonly port: number;
  readonly account: string;
  tell(command: Command): Promise<unknown>;
  counts(): Promise<Counts>;
}

export async function aStub(account: string): Promise<Stub> {
  const child = fork(fileURLToPath(new URL('stub.ts', import.meta.url)), [account], {
    serialization: 'json',
  });
  const gone = once(child, 'exit').then(([code]) => {
    throw new Error(`the stub API server ended with ${code}`);
  });
  // only a caller who waits for an answer gets this error
  gone.catch(() => undefined);
  const message = () => Promise.race([once(child, 'message'), gone]);
  const [{ port }] = (await message()) as [{ port: number }];
  const tell = async (command: Command): Promise<unknown> => {
    child.send(command);
    const [{ answer }] = (await message()) as [{ answer: unknown }];
    return answer;
  };
  return {
    port,
    account,
    tell,
    counts: async () => (await tell({ do: 'count' })) as Counts,
    [Symbol.asyncDispose]: () => ended(child),
  };
}

/** The forms of the function, and the bare server. */
export const FORMS = {
  bare: [
    '-e',
    "require('node:http').createServer((q,s)=>{q.resume();s.writeHead(204).end()}).listen(process.env.PORT)",
  ],
  function: ['dist/reconcile.cjs'],
  'function without code cache': ['dist/reconcile.bundle.cjs'],
  'function unbundled': ['functions/reconcile/main.ts'],
} as const;
export type Form = keyof typeof FORMS;

export interface Server extends AsyncDisposable {
  readonly port: number;
  /** Resident memory in MiB. */
  rss(): number;
  /** Seconds of CPU since its start. */
  cpu(): number;
  /** Rejects when the process ends by itself. */
  readonly gone: Promise<never>;
  post(subject: string): Promise<number>;
}

/** Starts the process and does not wait until it listens: a cold start is measured from this moment on. */
export async function start(form: Form, stub: Stub, env: Record<string, string> = {}): Promise<Server> {
  const port = await freePort();
  const child = spawn(process.execPath, FORMS[form], {
    cwd: root,
    stdio: ['ignore', 'ignore', 'inherit'],
    env: {
      PATH: process.env.PATH ?? '',
      PORT: `${port}`,
      LOG_LEVEL: 'error',
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: `${stub.port}`,
      SERVICE_ACCOUNT_FOLDER: stub.account,
      MOST_LOOKS: '0',
      OPERATOR_IMAGE: 'mysql-operator',
      NODE_OPTIONS: nodeOptions('reconcile'),
      ...env,
    },
  });
  const gone = once(child, 'exit').then(([code, signal]) => {
    throw new Error(`${form} ended with ${code ?? signal}`);
  });
  // a caller who waits for an answer gets this error
  gone.catch(() => undefined);
  const agent = new Agent({ keepAlive: true, maxSockets: 64 });
  return {
    port,
    rss: () =>
      Math.round(
        Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1]) / 102.4,
      ) / 10,
    cpu: () => {
      const stat = readFileSync(`/proc/${child.pid}/stat`, 'utf8');
      // proc_pid_stat(5): utime and stime in hundredths of a second, counted after the name in brackets
      const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
      return (Number(fields[11]) + Number(fields[12])) / 100;
    },
    gone,
    post: (subject) => post(port, agent, subject),
    [Symbol.asyncDispose]: async () => {
      agent.destroy();
      await ended(child);
    },
  };
}

/** Posts until the answer is 204; the pause between tries is short against a cold start. Rejects for another status, or when it ended. */
export async function firstAnswer(server: Server, subject: string): Promise<void> {
  for (;;) {
    const status = await Promise.race([server.gone, server.post(subject).catch(() => 0)]);
    if (status === 204) return;
    if (status !== 0) throw new Error(`the first event is answered ${status}`);
    await Promise.race([server.gone, new Promise((resolve) => setTimeout(resolve, 1))]);
  }
}

function post(port: number, agent: Agent, subject: string): Promise<number> {
  const headers = {
    'ce-specversion': '1.0',
    'ce-id': '1',
    'ce-source': 'bench',
    'ce-type': 'com.example.mysql.nudge',
    'ce-subject': subject,
    'content-length': '0',
  };
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', port, method: 'POST', headers, agent }, (response) => {
      response.resume().on('end', () => resolve(response.statusCode ?? 0));
    })
      .on('error', reject)
      .end();
  });
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}

async function ended(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  child.kill('SIGKILL');
  await once(child, 'exit');
}
