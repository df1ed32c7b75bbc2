/**
 * The shared command-line handling of the npm scripts: option parsing, --help, usage errors and exit codes.
 */
import { type ParseArgsOptionsConfig, parseArgs } from 'node:util';
import { messageOf } from '../util/error-message.ts';

/**
 * An error that the script's user can fix. Only its message is printed, so it must name the problem and the
 * remedy.
 */
export class Misused extends Error {
  override readonly name = 'Misused';
}

export type Values<Options extends ParseArgsOptionsConfig> = ReturnType<
  typeof parseArgs<{ options: Options }>
>['values'];

interface Command<Options extends ParseArgsOptionsConfig> {
  readonly help: string | ((values: Values<Options>) => string);
  /** The command's options for parseArgs. --help is added to every command. */
  readonly options: Options;
  /** Runs the command, and resolves with its exit code. No value means 0. */
  readonly main:
    | ((values: Values<Options>) => Promise<number>)
    | ((values: Values<Options>) => Promise<void>);
}

/**
 * Parses the options, runs the command and exits the process. The exit code is 2 after a usage error, and 1
 * after any other error.
 */
export async function runScriptCli<const Options extends ParseArgsOptionsConfig>({
  help,
  options,
  main,
}: Command<Options>): Promise<never> {
  try {
    const values = read(options);
    if (!('help' in values)) process.exit((await main(values)) ?? 0);
    console.log(typeof help === 'string' ? help : help(values));
    process.exit(0);
  } catch (error) {
    const misused = error instanceof Misused;
    console.error(misused ? error.message : error);
    process.exit(misused ? 2 : 1);
  }
}

function read<Options extends ParseArgsOptionsConfig>(options: Options): Values<Options> {
  try {
    return parseArgs({ options: { ...options, help: { type: 'boolean', short: 'h' } } }).values;
  } catch (cause) {
    const [why] = messageOf(cause).split(/\.\s/);
    throw new Misused(`${why} (--help lists what there is)`, { cause });
  }
}

/**
 * Parses the value of the option `name` as an integer. Throws Misused if it is not one, or is below `min`.
 */
export function wholeNumber(name: string, text: string, min = 1): number {
  const value = Number(text);
  if (text.trim() === '' || !Number.isSafeInteger(value) || value < min)
    throw new Misused(`--${name} must be a whole number from ${min}, not ${JSON.stringify(text)}`);
  return value;
}
