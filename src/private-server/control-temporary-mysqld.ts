/**
 * Controls a Job's private server: a temporary mysqld that no client can reach. It runs from the members'
 * image in a second container of the Job's pod, with the volume's `copy` folder as its data directory. It
 * listens only on a Unix socket, has no binary log, and starts with super_read_only.
 */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AS_BYTES } from '../mysql/sql/driver.ts';
import { QUERY_TIMEOUT_MS } from '../mysql/sql/queryable.ts';
import { Session } from '../mysql/sql/session.ts';
import { MysqldContainerClient } from './mysqld-container-client.ts';

export interface ScriptEnd {
  readonly exitCode: number;
  /** The script's termination message. */
  readonly message: string;
}

export class PrivateServer {
  readonly #requests: MysqldContainerClient;
  readonly #socket: string;
  readonly #mayIdle: string;

  constructor(requests: MysqldContainerClient, run: string) {
    this.#requests = requests;
    this.#socket = join(run, 'mysqld.sock');
    this.#mayIdle = join(run, 'may-idle');
  }

  /** Aborted when the Job is aborted, or when the server or its container dies. */
  get signal(): AbortSignal {
    return this.#requests.signal;
  }

  /** Returns the image's MySQL version, such as 8.4.6. The server need not be running. */
  version(): Promise<string> {
    return this.#requests.send('version');
  }

  /** True if an earlier pod of this Job has already finished the restore on this volume. */
  async isRestored(): Promise<boolean> {
    return (await this.#requests.send('restored')) === 'yes';
  }

  /** Replaces the `copy` folder with a newly initialized data directory. */
  async create(): Promise<void> {
    await this.#requests.send('create');
  }

  /**
   * Starts the server and resolves when it accepts connections. `settings` are extra lines for its option
   * file.
   */
  async start(settings: readonly string[] = []): Promise<void> {
    await this.#requests.send('start', settings.join('\n'));
  }

  /** Loads the image's time zones, unless the server already has some. The server is read-only afterwards. */
  async loadTimeZones(): Promise<void> {
    await this.#requests.send('zones');
  }

  /**
   * Declares whether the caller is waiting for the server's work. If so, a server that makes no progress is
   * killed (scripts/job/stall.sh). Every other method but `connect` ends that.
   */
  expectProgress(isExpected: boolean): void {
    if (isExpected) rmSync(this.#mayIdle, { force: true });
    else writeFileSync(this.#mayIdle, '');
  }

  async stop(): Promise<void> {
    await this.#requests.send('stop');
  }

  /**
   * Runs a script of scripts/job in the MySQL container, and waits for it to exit. The script starts its own
   * mysqld, so call `stop` first if this one is running.
   */
  async run(script: string, variables: Readonly<Record<string, string>> = {}): Promise<ScriptEnd> {
    const assignments = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    const [exitCode, ...message] = (await this.#requests.send('run', script, ...assignments)).split(' ');
    return { exitCode: Number(exitCode), message: message.join(' ') };
  }

  /**
   * Opens a session with all privileges, authenticated by the pod's uid (auth_socket). With `asBytes`, each
   * character of a statement is sent as one byte.
   */
  connect({ asBytes = false } = {}): Promise<Session> {
    return Session.open({
      socketPath: this.#socket,
      user: 'mysql',
      timeout: QUERY_TIMEOUT_MS,
      multipleStatements: false,
      // LOCAL_FILES is needed because the initial copy for spec.follow loads rows with LOAD DATA LOCAL.
      ...(asBytes ? AS_BYTES : { flags: ['LOCAL_FILES'] }),
    });
  }
}

/**
 * Runs `work` with a handle on the Job's temporary mysqld, and then makes that server's container exit. If
 * the server dies, this rejects without waiting for `work`, with the cause from the server's log instead of a
 * lost-connection error.
 */
export async function withPrivateServer<Value>(
  { RUN: run = '/var/run/mysqld' }: NodeJS.ProcessEnv,
  signal: AbortSignal,
  work: (server: PrivateServer) => Promise<Value>,
): Promise<Value> {
  const requests = await MysqldContainerClient.open(run, signal);
  const aborted = Promise.withResolvers<never>();
  requests.signal.addEventListener('abort', () => aborted.reject(requests.signal.reason));
  try {
    return await Promise.race([work(new PrivateServer(requests, run)), aborted.promise]);
  } catch (error) {
    await requests.send('check');
    throw error;
  } finally {
    requests.close();
  }
}
