/** How the commands of package.json treat whoever types them, all alike: the help, one sentence about a mistake, and the exit code. */
import { type ParseArgsOptionsConfig, parseArgs } from 'node:util';
import { messageOf } from '../util/message-of.ts';

/** The person who typed the command can mend it: the message says what is wrong and the way out, and nothing else is shown. */
export class Misused extends Error {
  override readonly name = 'Misused';
}

export type Values<Options extends ParseArgsOptionsConfig> = ReturnType<
  typeof parseArgs<{ options: Options }>
>['values'];

interface Command<Options extends ParseArgsOptionsConfig> {
  readonly help: string | ((values: Values<Options>) => string);
  /** Without --help, which every command has. */
  readonly options: Options;
  /** Returns the exit code; nothing: 0. */
  readonly main:
    | ((values: Values<Options>) => Promise<number>)
    | ((values: Values<Options>) => Promise<void>);
}

/** Ends the process: with 2 after a mistake of the caller, and with 1 after any other error. */
export async function command<const Options extends ParseArgsOptionsConfig>({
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

/** What the option `name` says; throws Misused unless it is a whole number from `least` on. */
export function wholeNumber(name: string, text: string, least = 1): number {
  const value = Number(text);
  if (text.trim() === '' || !Number.isSafeInteger(value) || value < least)
    throw new Misused(`--${name} must be a whole number from ${least}, not ${JSON.stringify(text)}`);
  return value;
}
