/** Parses and validates the command line of `npm start`. */
import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { messageOf } from '../../util/error-message.ts';
import { samplePath } from '../paths.ts';
import { USAGE } from './command-names-for-help.ts';
import type { Format } from './output/printer.ts';

export const SAMPLE: string = samplePath('mysql-sample.yaml');

export interface StartOptions {
  readonly help: boolean;
  readonly once: boolean;
  readonly format: Format;
  /** The YAML file to apply at the start, or undefined to apply nothing. */
  readonly file: string | undefined;
  readonly port: number;
  readonly apiPort: number;
  readonly pagePort: number;
  readonly speed: number;
  /** Seconds until --once gives up. */
  readonly timeout: number;
  readonly data: string | undefined;
  /** The folder that holds the backup buckets, or undefined to keep them in memory. */
  readonly buckets: string | undefined;
  readonly kubeconfig: string | undefined;
  /** True to simulate the MySQL servers even if mysqld is installed. */
  readonly model: boolean;
  /** The folder with mysqld and mysql, or undefined to search the PATH. */
  readonly mysqld: string | undefined;
  readonly fetchMysql: boolean;
}

/** A command-line option cannot be used. The message names the option and says how to correct it. */
export class InvalidOption extends Error {
  override readonly name = 'InvalidOption';
}

export const HELP = `${USAGE}

Runs the operator on this machine, with an embedded Kubernetes API and an event source that behaves like
Knative's. The MySQL servers are real on Linux with mysqld installed, and simulated otherwise. It applies a
sample Mysql, and prints the changes of state and the failures. Press Ctrl-C to stop.

  --verbose           also print every event, reconcile and API write, and more commands to try
  --json              print every event, reconcile, API write and change of state as one JSON object a line
  --once              exit when the applied Mysqls are Ready; the last line is one JSON object
  --timeout SECONDS   how long --once waits (default 120)
  --file FILE         apply this YAML instead of ${SAMPLE}
  --no-sample         apply nothing
  --port PORT         the reconciler's port (default 8080; 0 picks a free one)
  --page-port PORT    the status page's port (default 8081; 0 picks a free one)
  --api-port PORT     the Kubernetes API's port (default: a free one)
  --mysqld FOLDER     the folder with mysqld and mysql (default: search the PATH)
  --fetch-mysql       download MySQL from conda-forge into ~/.cache/mysql-operator, once, and use it;
                      needs micromamba, mamba or conda
  --model             simulate the MySQL servers even if mysqld is installed; they are faster, but hold no rows
  --speed FACTOR      run the simulated servers this many times as fast as real ones (default 1)
  --data FILE         save the cluster's objects in this file, and its kubeconfig in FILE.kubeconfig;
                      if the file exists, resume from it instead of applying the sample
  --buckets FOLDER    keep backups in this folder, which needs a subfolder for each bucket
                      (default: in memory, where every bucket exists)
  --kubeconfig FILE   run only the reconciler here, against the real cluster of this kubeconfig
  --help              print this text`;

/** Parses the arguments and fills in the defaults. Throws InvalidOption for a wrong value or combination. */
export function parseOptions(args: readonly string[]): StartOptions {
  const values = parse(args);
  const number = (
    name: 'port' | 'api-port' | 'page-port' | 'speed' | 'timeout',
    fallback: number,
    min: number,
    max: number,
  ): number => {
    const text = values[name];
    const value = text === undefined ? fallback : Number(text);
    if (text === '' || !Number.isFinite(value) || value < min || value > max) {
      throw new InvalidOption(
        `--${name} must be a number from ${min} to ${max}, not ${JSON.stringify(text)}`,
      );
    }
    return value;
  };
  const servers = (['model', 'mysqld', 'fetch-mysql'] as const).filter((name) => values[name] !== undefined);
  if (servers.length > 1) throw new InvalidOption(`--${servers.join(' and --')} exclude each other`);
  if (values.file !== undefined && values['no-sample'])
    throw new InvalidOption('--file and --no-sample exclude each other');
  if (values.once && values['no-sample'])
    throw new InvalidOption('--once needs something to become Ready: leave out --no-sample');
  if (
    values.kubeconfig !== undefined &&
    (values.once ||
      [values.data, values.file, values.buckets, values['fetch-mysql']].some((value) => value !== undefined))
  ) {
    throw new InvalidOption(
      '--kubeconfig goes with --port, --verbose, --json and --help only: apply to that cluster with kubectl',
    );
  }
  if (values.buckets !== undefined && !existsSync(values.buckets)) {
    throw new InvalidOption(
      `--buckets ${values.buckets}: there is no such folder. Make it, and in it a folder for each bucket`,
    );
  }
  // Do not apply the sample again to a cluster that resumes from `--data`, because the user may have changed
  // it.
  const isResuming = values.data !== undefined && !values.once && existsSync(values.data);
  const sample = values['no-sample'] || isResuming ? undefined : SAMPLE;
  return {
    help: values.help ?? false,
    once: values.once ?? false,
    format: formatOf(values),
    file: values.file ?? sample,
    port: number('port', values.once ? 0 : 8_080, 0, 65_535),
    pagePort: number('page-port', values.once ? 0 : 8_081, 0, 65_535),
    apiPort: number('api-port', 0, 0, 65_535),
    speed: number('speed', 1, 0.1, 1_000),
    timeout: number('timeout', 120, 1, 86_400),
    data: values.data,
    buckets: values.buckets,
    kubeconfig: values.kubeconfig,
    model: values.model ?? false,
    mysqld: values.mysqld,
    fetchMysql: values['fetch-mysql'] ?? false,
  };
}

function formatOf({ json, verbose }: ReturnType<typeof parse>): Format {
  if (json) return 'json';
  return verbose ? 'verbose' : 'summary';
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        help: { type: 'boolean', short: 'h' },
        once: { type: 'boolean' },
        json: { type: 'boolean' },
        verbose: { type: 'boolean' },
        'no-sample': { type: 'boolean' },
        file: { type: 'string' },
        port: { type: 'string' },
        'api-port': { type: 'string' },
        'page-port': { type: 'string' },
        speed: { type: 'string' },
        timeout: { type: 'string' },
        data: { type: 'string' },
        buckets: { type: 'string' },
        kubeconfig: { type: 'string' },
        model: { type: 'boolean' },
        mysqld: { type: 'string' },
        'fetch-mysql': { type: 'boolean' },
      },
    }).values;
  } catch (error) {
    throw new InvalidOption(`${messageOf(error).split('. ')[0]} (--help lists what there is)`);
  }
}
