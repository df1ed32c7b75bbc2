/** Runs `npm start` with real servers as a child process. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { eventually } from '../../support/eventually.ts';
import { INSTALLED } from './installation.ts';
import { sqlAs } from './pod.ts';

const { TEST_BUNDLES } = process.env;
const MAIN = TEST_BUNDLES
  ? join(TEST_BUNDLES, 'start.cjs')
  : join(import.meta.dirname, '../../../src/dev/local/main.ts');

type Line = Readonly<Record<string, unknown>>;

export class Start {
  readonly lines: Line[] = [];
  readonly #child: ChildProcess;

  /** Spawns the process. A subclass may override this to start another build. */
  protected static launch(args: readonly string[]): ChildProcess {
    return spawn(process.execPath, [MAIN, ...args], { stdio: ['ignore', 'pipe', 'inherit'] });
  }

  constructor(...args: string[]) {
    const options = [
      '--json',
      '--mysqld',
      dirname(INSTALLED?.mysqld ?? ''),
      '--port',
      '0',
      '--page-port',
      '0',
    ];
    this.#child = new.target.launch([...options, ...args]);
    if (this.#child.stdout)
      createInterface(this.#child.stdout).on('line', (line) => this.lines.push(JSON.parse(line) as Line));
  }

  get pid(): number {
    return this.#child.pid ?? assert.fail('it did not start');
  }

  /** Waits for the first JSON line of output that has this key and satisfies `isIt`, and returns it. */
  reported(key: string, isIt: (line: Line) => boolean = () => true): Promise<Line> {
    return eventually(`a line with ${key}`, 150, async () => {
      assert.equal(this.#child.exitCode, null, 'it has ended');
      return this.lines.find((line) => key in line && isIt(line)) ?? false;
    });
  }

  async sql(mysql: string, ...statements: string[]): Promise<Record<string, unknown>[]> {
    const { port, password } = await this.reported('client', ({ client }) => client === `default/${mysql}`);
    return eventually('an answer', 90, () => sqlAs('root', String(password), Number(port), statements));
  }

  /** Returns the `mysql` command of the first Mysql, which the terminal and the status page both show. */
  async printedCommand(): Promise<string> {
    await this.reported('client');
    const { page } = await this.reported('page');
    const html = await (await fetch(String(page))).text();
    return JSON.parse(
      /"client":("(?:[^"\\]|\\.)*")/.exec(html)?.[1] ?? assert.fail('the page has no command'),
    );
  }

  /** Presses a button on the status page, and retries until the action is accepted. */
  async press(button: string): Promise<void> {
    const { page } = await this.reported('page');
    await eventually(`${button} is possible`, 120, async () => {
      const answer = await fetch(`${page}do/${button}`, { method: 'POST', body: 'default/mysql-sample' });
      return answer.ok;
    });
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const ended = once(this.#child, 'exit');
    this.#child.kill(signal);
    await ended;
  }
}
