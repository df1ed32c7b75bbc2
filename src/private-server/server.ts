/**
 * A mysqld of the member's image on the folder `copy` of the Job's volume, for a program in the container beside it (`withServer` of a Step). It
 * has a socket and no port, no binary log, and starts with super_read_only.
 */
import { join } from 'node:path';
import { AS_BYTES } from '../mysql/sql/driver.ts';
import { QUERY_TIMEOUT } from '../mysql/sql/queryable.ts';
import { Session } from '../mysql/sql/session.ts';
import { Requests } from './requests.ts';

export interface ScriptEnd {
  readonly exitCode: number;
  /** Its termination message. */
  readonly message: string;
}

export class PrivateServer {
  readonly #requests: Requests;
  readonly #socket: string;

  constructor(requests: Requests, run: string) {
    this.#requests = requests;
    this.#socket = join(run, 'mysqld.sock');
  }

  /** Also aborted when the server or its container has died. */
  get signal(): AbortSignal {
    return this.#requests.signal;
  }

  /** As 8.4.6. No server has to run. */
  version(): Promise<string> {
    return this.#requests.ask('version');
  }

  /** Whether an earlier pod of this Job has put its data in place. */
  async isRestored(): Promise<boolean> {
    return (await this.#requests.ask('restored')) === 'yes';
  }

  /** Replaces `copy` by an empty data directory. */
  async create(): Promise<void> {
    await this.#requests.ask('create');
  }

  /** Resolves when it answers. `settings`: lines for its option file. */
  async start(settings: readonly string[] = []): Promise<void> {
    await this.#requests.ask('start', settings.join('\n'));
  }

  /** Those of the image, unless the server has some. Leaves it read-only. */
  async loadTimeZones(): Promise<void> {
    await this.#requests.ask('zones');
  }

  async stop(): Promise<void> {
    await this.#requests.ask('stop');
  }

  /** Runs a script of scripts/job to its end. It starts its own server, so stop this one first. */
  async run(script: string, variables: Readonly<Record<string, string>> = {}): Promise<ScriptEnd> {
    const assignments = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    const [exitCode, ...message] = (await this.#requests.ask('run', script, ...assignments)).split(' ');
    return { exitCode: Number(exitCode), message: message.join(' ') };
  }

  /** With all privileges. The server knows the account by the pod's uid (auth_socket). `asBytes`: each character of a statement is sent as one byte. */
  connect({ asBytes = false } = {}): Promise<Session> {
    return Session.open({
      socketPath: this.#socket,
      user: 'mysql',
      timeout: QUERY_TIMEOUT,
      multipleStatements: false,
      // a copy fills it by LOAD DATA LOCAL
      ...(asBytes ? AS_BYTES : { flags: ['LOCAL_FILES'] }),
    });
  }
}

/**
 * The other container ends with `work`. When the server dies, this rejects with the cause from its log, without waiting for `work`, and not with
 * the lost connection that `work` sees.
 */
export async function withPrivateServer<Value>(
  { RUN: run = '/var/run/mysqld' }: NodeJS.ProcessEnv,
  signal: AbortSignal,
  work: (server: PrivateServer) => Promise<Value>,
): Promise<Value> {
  const requests = await Requests.open(run, signal);
  const aborted = Promise.withResolvers<never>();
  requests.signal.addEventListener('abort', () => aborted.reject(requests.signal.reason));
  try {
    return await Promise.race([work(new PrivateServer(requests, run)), aborted.promise]);
  } catch (error) {
    await requests.ask('check');
    throw error;
  } finally {
    requests.close();
  }
}
