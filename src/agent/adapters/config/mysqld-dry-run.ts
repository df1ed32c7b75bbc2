/**
 * Evaluates option files with a dry run of mysqld: `--verbose --help` lists every option with the value that
 * it would have after a start.
 */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { DryRun } from '../../tasks/config/io-interface.ts';
import type { ToolResult } from '../run-tools-in-mysqld-container.ts';
import type { PodContext } from '../shared-dependencies.ts';

/** The timeout of one dry run of mysqld. */
const TIMEOUT_SECONDS = 60;

export class DryRuns {
  readonly #tools: PodContext['tools'];
  readonly #folder: string;

  constructor({ tools, folders }: PodContext) {
    this.#tools = tools;
    this.#folder = join(folders.run, 'options');
  }

  async read(lines: readonly string[]): Promise<DryRun> {
    // Use a scratch data directory, because mysqld creates files even in a dry run.
    const data = join(this.#folder, 'data');
    await rm(this.#folder, { recursive: true, force: true });
    await mkdir(data, { recursive: true });
    await writeFile(join(this.#folder, 'my.cnf'), joinOptionLines(lines));
    const outcome = await this.#mysqld('--log-error-verbosity=2', '--verbose', '--help');
    await writeFile(join(this.#folder, 'help'), outcome.output);
    return { lines, ...parseHelp(outcome, data) };
  }

  /**
   * Rewrites option lines into the spelling that this mysqld accepts. The logic is in
   * scripts/member/options.sh, because the first start of mysqld needs it too.
   */
  async respell(entries: readonly string[]): Promise<string[]> {
    const { exitCode, output, errors } = await this.#tools.run('respell', {
      tool: 'respell',
      args: [join(this.#folder, 'help')],
      input: joinOptionLines(entries),
    });
    if (exitCode !== 0)
      throw new Error(`rewriting the options of spec.config failed with exit code ${exitCode}: ${errors}`);
    return output.toString().split('\n').filter(Boolean);
  }

  async validate(): Promise<string | undefined> {
    const { output, errors } = await this.#mysqld('--validate-config');
    return firstError(`${errors}\n${output}`);
  }

  #mysqld(...options: string[]): Promise<ToolResult> {
    const args = [`--defaults-file=${this.#folder}/my.cnf`, `--datadir=${this.#folder}/data`, ...options];
    return this.#tools.run('dry-run', { tool: 'mysqld', args, timeout: TIMEOUT_SECONDS });
  }
}

export const joinOptionLines = (lines: readonly string[]): string =>
  lines.map((line) => `${line}\n`).join('');

/**
 * Parses the option values, errors and warnings of a dry run. Throws if the run produced neither values nor
 * an error message.
 */
export function parseHelp(
  { exitCode, output, errors: log }: ToolResult,
  data: string,
): Omit<DryRun, 'lines'> {
  const [usage = '', table] = output.toString().split(/^-----.*\n/m);
  const options = new Map<string, string | undefined>();
  for (const [, name = ''] of usage.matchAll(/^ {2}(?:-., )?--([a-z0-9_.-]+)/gm))
    options.set(name.replaceAll('-', '_'), undefined);
  for (const row of table?.split('\n\n')[0]?.split('\n') ?? []) {
    const [, name, value = ''] = /^(\S+)[ \t]*(.*?)[ \t]*$/s.exec(row) ?? [];
    if (!name) continue;
    const relative = value.startsWith(`${data}/`) ? value.slice(data.length + 1) : value;
    options.set(name.replaceAll('-', '_'), value === '(No default value)' ? '' : relative);
  }

  const errors = logged(log, 'ERROR').filter(
    (message) => !/^(Aborting$|Parsing options for plugin|Failed to initialize)/.test(message),
  );
  const warnings = logged(log, 'Warning').filter((message) => message.startsWith("option '"));
  // Some errors, such as an unknown character set, are printed before logging starts and have no [ERROR] tag.
  const early = /^(?:.*?mysqld: )?(.*)/.exec(log.trim())?.[1];
  if (exitCode === 1 && errors.length === 0 && early) errors.push(early);
  if (errors.length === 0 && (exitCode !== 0 || table === undefined))
    throw new Error(`a dry run of mysqld has ended with ${exitCode}`);
  return { options, errors, warnings };
}

function logged(log: string, level: 'ERROR' | 'Warning'): string[] {
  const entries = log.matchAll(/\[(ERROR|Warning)\] (?:\[[^\]\n]*\] )*(?:\S*mysqld: )?(.*[^.\n])/g);
  return [
    ...new Set([...entries].flatMap(([, entryLevel, message = '']) => (entryLevel === level ? message : []))),
  ];
}

/**
 * Returns the first error in the output of `mysqld --validate-config`. Validation stops at the first unknown
 * variable, which is not reported as an error because it may belong to a component.
 */
export function firstError(log: string): string | undefined {
  const line = log.split('\n').find((one) => one.includes('] unknown ') || one.includes('[ERROR]'));
  if (line === undefined || line.includes('] unknown ')) return undefined;
  return line.replace(/^.*\] /, '').replace(/\.$/, '');
}
