/** Reads option files the way mysqld does, by asking it: `--verbose --help` lists every option with the value that a start would give it. */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { DryRun } from '../../tasks/config/port.ts';
import type { Pod } from '../pod.ts';
import type { Outcome } from '../tools.ts';

/** Seconds. */
const TIMEOUT = 60;

export class DryRuns {
  readonly #tools: Pod['tools'];
  readonly #folder: string;

  constructor({ tools, folders }: Pod) {
    this.#tools = tools;
    this.#folder = join(folders.run, 'options');
  }

  async read(lines: readonly string[]): Promise<DryRun> {
    // mysqld creates files even in a dry run
    const data = join(this.#folder, 'data');
    await rm(this.#folder, { recursive: true, force: true });
    await mkdir(data, { recursive: true });
    await writeFile(join(this.#folder, 'my.cnf'), textOf(lines));
    const outcome = await this.#mysqld('--log-error-verbosity=2', '--verbose', '--help');
    await writeFile(join(this.#folder, 'help'), outcome.output);
    return { lines, ...parseHelp(outcome, data) };
  }

  /** The rule is in scripts/member/options.sh, as the first start of mysqld needs it too. */
  async respell(entries: readonly string[]): Promise<string[]> {
    const { exitCode, output, errors } = await this.#tools.run('respell', {
      tool: 'respell',
      args: [join(this.#folder, 'help')],
      input: textOf(entries),
    });
    if (exitCode !== 0) throw new Error(`respell has ended with ${exitCode}: ${errors}`);
    return output.toString().split('\n').filter(Boolean);
  }

  async validate(): Promise<string | undefined> {
    const { output, errors } = await this.#mysqld('--validate-config');
    return firstError(`${errors}\n${output}`);
  }

  #mysqld(...options: string[]): Promise<Outcome> {
    const args = [`--defaults-file=${this.#folder}/my.cnf`, `--datadir=${this.#folder}/data`, ...options];
    return this.#tools.run('dry-run', { tool: 'mysqld', args, timeout: TIMEOUT });
  }
}

export const textOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

/** Throws when the run tells neither values nor what is wrong. */
export function parseHelp({ exitCode, output, errors: log }: Outcome, data: string): Omit<DryRun, 'lines'> {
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
  // an unknown character set is told before there is a log
  const early = /^(?:.*?mysqld: )?(.*)/.exec(log.trim())?.[1];
  if (exitCode === 1 && errors.length === 0 && early) errors.push(early);
  if (errors.length === 0 && (exitCode !== 0 || table === undefined))
    throw new Error(`a dry run of mysqld has ended with ${exitCode}`);
  return { options, errors, warnings };
}

function logged(log: string, level: 'ERROR' | 'Warning'): string[] {
  const entries = log.matchAll(/\[(ERROR|Warning)\] (?:\[[^\]\n]*\] )*(?:\S*mysqld: )?(.*[^.\n])/g);
  return [...new Set([...entries].flatMap(([, its, message = '']) => (its === level ? message : [])))];
}

/** It stops at the first unknown variable, which may be one of a component. */
export function firstError(log: string): string | undefined {
  const line = log.split('\n').find((one) => one.includes('] unknown ') || one.includes('[ERROR]'));
  if (line === undefined || line.includes('] unknown ')) return undefined;
  return line.replace(/^.*\] /, '').replace(/\.$/, '');
}
