/**
 * Runs programs of the MySQL image in the server's container. The agent writes each request as a folder under
 * /var/run/mysqld, which both containers mount, and tools.sh executes it. A pod keeps its scripts when its
 * agent is replaced, so every later agent must work with the tools that the pod already has.
 */
import {
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Disconnected } from '../tasks/task-types.ts';
import { readText } from './pod-local-file-io.ts';

export interface ToolRequest {
  readonly tool: 'mysqld' | 'mysql' | 'accounts' | 'zones' | 'respell' | 'memory-limit' | 'kill';
  /**
   * The command line arguments. Mount paths can be passed unchanged, because they are the same in both
   * containers.
   */
  readonly args?: readonly string[];
  readonly input?: string | Buffer;
  /** The number of seconds after which mysqld or mysql is terminated. By default there is no timeout. */
  readonly timeout?: number;
  readonly discardsOutput?: boolean;
}

export interface ToolResult {
  readonly exitCode: number;
  readonly output: Buffer;
  readonly errors: string;
}

/** The first interval between polls for a tool's result. It doubles after each poll, up to the maximum. */
const FIRST_POLL_MS = 10;
const MAX_POLL_MS = 250;

export class Tools {
  readonly #run: string;

  constructor(run: string) {
    this.#run = run;
  }

  /**
   * Runs a tool and returns its result. If a request called `name` already exists, perhaps from an earlier
   * agent, this waits for it to finish first.
   */
  async run(name: string, request: ToolRequest, signal?: AbortSignal): Promise<ToolResult> {
    if (this.has(name)) await this.outcome(name, signal);
    this.start(name, request);
    try {
      return await this.outcome(name, signal);
    } finally {
      // Remove the request unless it is running, so that an abandoned request cannot start later.
      if (!this.#isRunning(name)) this.remove(name);
    }
  }

  /**
   * Submits a request without waiting for it. The tool keeps running if the agent exits. A restart of the
   * server's container removes all requests.
   */
  start(name: string, request: ToolRequest): void {
    const draft = this.#draft(name, request);
    writeFileSync(join(draft, 'input'), request.input ?? '');
    renameSync(draft, this.#folder(name));
  }

  /**
   * Like `start`, but takes the input as a stream. The whole input is written to the run folder before the
   * tool starts, because a pipe would truncate it if the agent exited.
   */
  async startStreamed(
    name: string,
    request: Omit<ToolRequest, 'input'>,
    input: AsyncIterable<Buffer>,
  ): Promise<void> {
    const draft = this.#draft(name, request);
    await writeFile(join(draft, 'input'), input);
    renameSync(draft, this.#folder(name));
  }

  has(name: string): boolean {
    return existsSync(this.#folder(name));
  }

  /**
   * Waits for a request to finish and returns its result. Rejects with Disconnected if the server's container
   * is not running or has restarted.
   */
  async outcome(name: string, signal?: AbortSignal): Promise<ToolResult> {
    const folder = this.#folder(name);
    for (let poll = FIRST_POLL_MS; ; poll = Math.min(2 * poll, MAX_POLL_MS)) {
      const exitCode = readText(folder, 'exit-code');
      if (exitCode)
        return {
          exitCode: Number(exitCode),
          output: readFileSync(join(folder, 'output')),
          errors: readText(folder, 'errors') ?? '',
        };
      if (!existsSync(folder)) throw new Disconnected("the server's container has restarted");
      if (!existsSync(join(folder, 'started'))) this.#wake();
      await sleep(poll, undefined, { signal });
    }
  }

  /** Removes a request, and any unfinished draft of it that a killed agent has left. */
  remove(name: string): void {
    for (const folder of [name, `.${name}`]) rmSync(this.#folder(folder), { recursive: true, force: true });
  }

  /**
   * Writes a request into a hidden folder and returns the path. tools.sh does not see the request until the
   * folder is renamed.
   */
  #draft(name: string, { tool, args = [], timeout = 0, discardsOutput }: ToolRequest): string {
    const draft = this.#folder(`.${name}`);
    this.remove(name);
    mkdirSync(draft, { recursive: true, mode: 0o700 });
    writeFileSync(join(draft, 'command'), [tool, timeout, ...args].map((word) => `${word}\0`).join(''));
    if (discardsOutput) symlinkSync('/dev/null', join(draft, 'output'));
    return draft;
  }

  #isRunning(name: string): boolean {
    const folder = this.#folder(name);
    return existsSync(join(folder, 'started')) && !readText(folder, 'exit-code');
  }

  #folder(name: string): string {
    return join(this.#run, 'requests', name);
  }

  #wake(): void {
    let pipe: number | undefined;
    try {
      pipe = openSync(join(this.#run, 'tools'), constants.O_WRONLY | constants.O_NONBLOCK);
      writeSync(pipe, '\n');
    } catch (cause) {
      throw new Disconnected("the server's container does not run", { cause });
    } finally {
      if (pipe !== undefined) closeSync(pipe);
    }
  }
}
