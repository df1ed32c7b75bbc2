#!/usr/bin/env node
/**
 * Entry point of the kubectl plugin. kubectl runs it for `kubectl mysql`, because it is installed as
 * `kubectl-mysql`.
 */
import { parseArgs } from 'node:util';
import { GLOBAL_FLAGS, normalizeFlag, parseRequestTimeout } from './client/global-flags.ts';
import { CommandError, Kubectl } from './client/kubectl.ts';
import { generalHelp, helpOfVerb, takesFlag } from './help.ts';
import { printResult, refuseExtraArguments } from './invocation.ts';
import { SUBCOMMANDS, type Subcommand } from './subcommands.ts';

type Flags = ReturnType<typeof parse>['values'];

/** The flags that no verb refuses. Scripts may pass the last four to verbs that have no use for them. */
const COMMON_FLAGS = [...Object.keys(GLOBAL_FLAGS), 'all-namespaces', 'output', 'read', 'at'];

function verbCalled(name: string): Subcommand {
  const verb = Object.hasOwn(SUBCOMMANDS, name) ? SUBCOMMANDS[name] : undefined;
  if (!verb) throw new CommandError(`there is no verb ${name}: kubectl mysql --help lists them`);
  return verb;
}

const helpOn = (topic = 'help'): string =>
  ['help', 'version'].includes(topic) ? generalHelp() : helpOfVerb(topic, verbCalled(topic));

function checkFlags(name: string, values: Flags): void {
  if (values.output !== undefined && values.output !== 'json')
    throw new CommandError(`-o supports only json, not ${values.output}`);
  if (values.database && (values.database.length > 1 || !values.database[0]))
    throw new CommandError('--database takes one name');
  const foreign = Object.keys(values).find((flag) => !COMMON_FLAGS.includes(flag) && !takesFlag(name, flag));
  if (foreign) throw new CommandError(`${name} takes no --${foreign}`);
}

function kubectlFor(values: Flags): Kubectl {
  const given = values['request-timeout'];
  const timeout = given === undefined ? undefined : parseRequestTimeout(given);
  if (given !== undefined && timeout === undefined)
    throw new CommandError(`--request-timeout takes a duration such as 30s or 2m, or 0, not "${given}"`);
  return new Kubectl(values, timeout);
}

async function main(args: readonly string[]): Promise<number> {
  const end = args.indexOf('--');
  const { values, positionals } = parse(end < 0 ? args : args.slice(0, end));
  const [name, ...operands] = positionals;
  const rest = end < 0 ? [] : args.slice(end + 1);
  // esbuild replaces PLUGIN_VERSION with the version at build time.
  if (values.version || (name === 'version' && !values.help))
    return printResult(process.env.PLUGIN_VERSION ?? 'not packed');
  if (name === 'help') return printResult(helpOn(operands[0]));
  if (values.help) return printResult(helpOn(Object.keys(SUBCOMMANDS).find((known) => known === name)));
  if (name === undefined) {
    console.log(generalHelp());
    return 2;
  }
  const verb = verbCalled(name);
  checkFlags(name, values);
  // A flag such as --as must not be dropped because it stands after `--`. Other words are left to the verb,
  // because scripts may pass them to one that ignores them.
  if (!verb.usage.includes('[-- ')) refuseExtraArguments(rest.filter((word) => word.startsWith('-')));
  return verb.run({
    kubectl: kubectlFor(values),
    args: operands,
    rest,
    json: values.output === 'json',
    allNamespaces: values['all-namespaces'] ?? false,
    read: values.read ?? false,
    at: values.at,
    before: values.before,
    skip: values.skip,
    hasEventsOff: values['events-off'] ?? false,
    manifest: values.filename,
    image: values.image,
    filters: values,
    database: values.database?.[0],
    keepsDefiners: values['keep-definers'] ?? false,
    splitsTransactions: values['split-transactions'] ?? false,
    tables: values.table ?? [],
    promotion: { accept: values.accept, writersStopped: values['writers-stopped'] },
    undo: {
      excluded: values.exclude ?? [],
      isConfirmed: values.yes === true,
      isDryRun: values['dry-run'] === true,
      skipsConflicts: values['skip-conflicts'] === true,
      setsAside: values['set-aside'] === true,
      restores: values.restore === true,
      conflicts: values.conflicts,
    },
  });
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: args.map(normalizeFlag),
      allowPositionals: true,
      options: {
        ...GLOBAL_FLAGS,
        'all-namespaces': { type: 'boolean', short: 'A' },
        output: { type: 'string', short: 'o' },
        read: { type: 'boolean' },
        at: { type: 'string' },
        before: { type: 'string' },
        skip: { type: 'string' },
        'events-off': { type: 'boolean' },
        filename: { type: 'string', short: 'f' },
        since: { type: 'string' },
        'since-time': { type: 'string' },
        until: { type: 'string' },
        'until-time': { type: 'string' },
        kind: { type: 'string', multiple: true },
        column: { type: 'string', multiple: true },
        session: { type: 'string', multiple: true },
        'min-size': { type: 'string' },
        limit: { type: 'string' },
        image: { type: 'string' },
        database: { type: 'string', multiple: true },
        table: { type: 'string', multiple: true },
        'keep-definers': { type: 'boolean' },
        'split-transactions': { type: 'boolean' },
        exclude: { type: 'string', multiple: true },
        yes: { type: 'boolean' },
        'dry-run': { type: 'boolean' },
        'skip-conflicts': { type: 'boolean' },
        conflicts: { type: 'string' },
        'set-aside': { type: 'boolean' },
        restore: { type: 'boolean' },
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
