/** Runs `npm start` with real servers as a child process. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { messageOf } from '../../../src/util/error-message.ts';
import { ended, hasEnded } from '../../support/child-process.ts';
import { type Defined, eventually } from '../../support/eventually.ts';
import { isProgrammingError } from '../../support/programming-error.ts';
import { INSTALLED } from './installation.ts';
import { sqlAs } from './pod.ts';

const { TEST_BUNDLES } = process.env;
const MAIN = TEST_BUNDLES
  ? join(TEST_BUNDLES, 'start.cjs')
  : join(import.meta.dirname, '../../../src/dev/local/main.ts');

type Line = Readonly<Record<string, unknown>>;

/**
 * The timeout of a wait for the operator. One wait can span several starts of servers, such as a rolling
 * update and then a backup, which take minutes beside the other test files.
 */
const TIMEOUT_SECONDS = 400;
/** How many of the latest reconciles and Job steps a failed wait shows. */
const SHOWN_STEPS = 20;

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

  /**
   * Repeats `check` while the process runs. The error lists the latest reconciles and Job steps with their
   * times, which tell a stalled operator from a slow one.
   */
  async #waitFor<T extends Defined>(what: string, check: () => Promise<T | false>): Promise<T> {
    const checkWhileRunning = async (): Promise<T | false> => {
      assert.ok(!hasEnded(this.#child), `the process ended during the wait for this: ${what}`);
      return check();
    };
    const isFatal = (error: unknown): boolean => hasEnded(this.#child) || isProgrammingError(error);
    try {
      return await eventually(what, TIMEOUT_SECONDS, checkWhileRunning, { isFatal });
    } catch (error) {
      const steps = this.lines.filter((line) => 'pass' in line || 'job' in line).slice(-SHOWN_STEPS);
      throw new Error([messageOf(error), ...steps.map((step) => JSON.stringify(step))].join('\n'), {
        cause: error,
      });
    }
  }

  /** Waits for the first JSON line of output that has this key and satisfies `isIt`, and returns it. */
  reported(key: string, isIt: (line: Line) => boolean = () => true): Promise<Line> {
    return this.#waitFor(
      `a line with ${key}`,
      async () => this.lines.find((line) => key in line && isIt(line)) ?? false,
    );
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
    await this.#waitFor(`${button} is possible`, async () => {
      const answer = await fetch(`${page}do/${button}`, { method: 'POST', body: 'default/mysql-sample' });
      assert.ok(answer.ok, await answer.text());
      return true;
    });
  }

  end(signal: NodeJS.Signals): Promise<void> {
    return ended(this.#child, signal);
  }
}
