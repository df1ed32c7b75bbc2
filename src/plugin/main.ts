#!/usr/bin/env node
/**
 * Entry point of the kubectl plugin. kubectl runs it for `kubectl mysql`, because it is installed as
 * `kubectl-mysql`.
 */
import { parseArgs } from 'node:util';
import { CommandError, Kubectl } from './client/kubectl.ts';
import { SUBCOMMANDS } from './subcommands.ts';
import { table } from './terminal-format.ts';

const HELP = `kubectl mysql VERB [options]

${table(Object.values(SUBCOMMANDS).map(({ usage, does }) => [`  ${usage}`, does]))}

Options:
  -n, --namespace NAME   the namespace to use; --context and --kubeconfig also work as in kubectl
  -A, --all-namespaces   with status: the Mysqls of all namespaces
  --table NAME           with export --database: only this table; can be repeated
  --keep-definers        with import: keep each DEFINER that exists here, even root
  --split-transactions   with import: commit large transactions in parts, also in tables that hold rows
  --writers-stopped N    with promote, if the source cannot be made read-only: proceed after N seconds without a write
  -o json                with status, backups, checksum and check NAME: print JSON
  --version              print the version of this plugin
  --help                 this text

The plugin runs kubectl with your credentials. Each verb needs these RBAC permissions:
${table(Object.entries(SUBCOMMANDS).map(([name, { needs }]) => [`  ${name}`, needs]))}`;

/** The flags that only one subcommand takes. */
const FLAG_OWNERS = [
  ['table', 'export'],
  ['keep-definers', 'import'],
  ['split-transactions', 'import'],
  ['accept', 'promote'],
  ['writers-stopped', 'promote'],
] as const;

async function main(args: readonly string[]): Promise<number> {
  const end = args.indexOf('--');
  const { values, positionals } = parse(end < 0 ? args : args.slice(0, end));
  const [name, ...rest] = positionals;
  if (values.version) {
    // esbuild replaces PLUGIN_VERSION with the version at build time.
    console.log(process.env.PLUGIN_VERSION ?? 'not packed');
    return 0;
  }
  if (values.help || name === undefined) {
    console.log(HELP);
    return values.help ? 0 : 2;
  }
  const verb = Object.hasOwn(SUBCOMMANDS, name) ? SUBCOMMANDS[name] : undefined;
  if (!verb) throw new CommandError(`there is no verb ${name}: kubectl mysql --help lists them`);
  if (values.output !== undefined && values.output !== 'json')
    throw new CommandError(`-o supports only json, not ${values.output}`);
  if (values.database && (values.database.length > 1 || !values.database[0]))
    throw new CommandError('--database takes one name');
  if (values.database && !verb.usage.includes('--database'))
    throw new CommandError(`${name} takes no --database`);
  for (const [flag, owner] of FLAG_OWNERS)
    if (values[flag] !== undefined && name !== owner) throw new CommandError(`${name} takes no --${flag}`);
  const { namespace, context, kubeconfig } = values;
  return verb.run({
    kubectl: new Kubectl({ namespace, context, kubeconfig }),
    args: rest,
    rest: end < 0 ? [] : args.slice(end + 1),
    json: values.output === 'json',
    allNamespaces: values['all-namespaces'] ?? false,
    read: values.read ?? false,
    at: values.at,
    database: values.database?.[0],
    keepsDefiners: values['keep-definers'] ?? false,
    splitsTransactions: values['split-transactions'] ?? false,
    tables: values.table ?? [],
    promotion: { accept: values.accept, writersStopped: values['writers-stopped'] },
  });
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        namespace: { type: 'string', short: 'n' },
        context: { type: 'string' },
        kubeconfig: { type: 'string' },
        'all-namespaces': { type: 'boolean', short: 'A' },
        output: { type: 'string', short: 'o' },
        read: { type: 'boolean' },
        at: { type: 'string' },
        database: { type: 'string', multiple: true },
        table: { type: 'string', multiple: true },
        'keep-definers': { type: 'boolean' },
        'split-transactions': { type: 'boolean' },
        accept: { type: 'string' },
        'writers-stopped': { type: 'string' },
        version: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    });
  } catch (error) {
    throw new CommandError(`${(error as Error).message.split('. ')[0]} (--help lists what there is)`);
  }
}

// Exit quietly when a reader such as `head` closes the pipe early.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
  process.exit();
});

// Set exitCode, because process.exit() would drop output that is not yet written to a pipe.
main(process.argv.slice(2)).then(
  (code) => {
    process.exitCode = code;
  },
  (error: unknown) => {
    console.error(error instanceof CommandError ? error.message : error);
    process.exitCode = 1;
  },
);
