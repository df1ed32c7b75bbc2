/**
 * Programs of the MySQL image, which tools.sh runs in the server's container. A request is a folder in the run folder. A pod keeps its scripts
 * when its agent is replaced, so every later agent must do with the tools that the pod has.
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
import { Disconnected } from '../tasks/task.ts';
import { readText } from './files.ts';

export interface Request {
  readonly tool: 'mysqld' | 'mysql' | 'accounts' | 'zones' | 'respell' | 'memory-limit' | 'kill';
  /** Paths of the mounts are the same in both containers. */
  readonly args?: readonly string[];
  readonly input?: string | Buffer;
  /** Seconds until mysqld or mysql is ended. Default: never. */
  readonly timeout?: number;
  readonly discardsOutput?: boolean;
}

export interface Outcome {
  readonly exitCode: number;
  readonly output: Buffer;
  readonly errors: string;
}

/** Milliseconds between two checks for the outcome, doubled each time. */
const [FIRST_POLL, LONGEST_POLL] = [10, 250];

export class Tools {
  readonly #run: string;

  constructor(run: string) {
    this.#run = run;
  }

  /** `name` is that of the request: one that has the name already, perhaps of an earlier agent, ends first. */
  async run(name: string, request: Request, signal?: AbortSignal): Promise<Outcome> {
    if (this.has(name)) await this.outcome(name, signal);
    this.start(name, request);
    try {
      return await this.outcome(name, signal);
    } finally {
      // what has not started must not start later
      if (!this.#isUnderWay(name)) this.remove(name);
    }
  }

  /** The tool runs on when the agent ends. A restart of the server's container removes all requests. */
  start(name: string, request: Request): void {
    const draft = this.#draft(name, request);
    writeFileSync(join(draft, 'input'), request.input ?? '');
    renameSync(draft, this.#folder(name));
  }

  /** All of the input is in the run folder before the tool starts. Through a pipe, it would be cut short when the agent ends. */
  async startStreamed(
    name: string,
    request: Omit<Request, 'input'>,
    input: AsyncIterable<Buffer>,
  ): Promise<void> {
    const draft = this.#draft(name, request);
    await writeFile(join(draft, 'input'), input);
    renameSync(draft, this.#folder(name));
  }

  has(name: string): boolean {
    return existsSync(this.#folder(name));
  }

  /** Waits for it. Rejects with Disconnected when the server's container does not run, or has restarted. */
  async outcome(name: string, signal?: AbortSignal): Promise<Outcome> {
    const folder = this.#folder(name);
    for (let poll = FIRST_POLL; ; poll = Math.min(2 * poll, LONGEST_POLL)) {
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

  /** Also what a killed agent has left of its draft. */
  remove(name: string): void {
    for (const folder of [name, `.${name}`]) rmSync(this.#folder(folder), { recursive: true, force: true });
  }

  /** tools.sh does not see it until it is renamed. */
  #draft(name: string, { tool, args = [], timeout = 0, discardsOutput }: Request): string {
    const draft = this.#folder(`.${name}`);
    this.remove(name);
    mkdirSync(draft, { recursive: true, mode: 0o700 });
    writeFileSync(join(draft, 'command'), [tool, timeout, ...args].map((word) => `${word}\0`).join(''));
    if (discardsOutput) symlinkSync('/dev/null', join(draft, 'output'));
    return draft;
  }

  #isUnderWay(name: string): boolean {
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
