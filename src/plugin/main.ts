#!/usr/bin/env node
/**
 * Entry point of the kubectl plugin. kubectl runs it for `kubectl mysql`, because it is installed as
 * `kubectl-mysql`.
 */
import { parseArgs } from 'node:util';
import { CommandError, Kubectl } from './client/kubectl.ts';
import { table } from './client/terminal-format.ts';
import { SUBCOMMANDS } from './subcommands.ts';

const HELP = `kubectl mysql VERB [options]

${table(Object.values(SUBCOMMANDS).map(({ usage, does }) => [`  ${usage}`, does]))}

Options:
  -n, --namespace NAME   the namespace to use; --context and --kubeconfig also work as in kubectl
  -A, --all-namespaces   with status: the Mysqls of all namespaces
  --table NAME           with export --database: only this table; can be repeated
  --keep-definers        with import: keep each DEFINER that exists here, even root
  --split-transactions   with import: commit large transactions in parts, also in tables that hold rows
  --writers-stopped N    with promote, if the source cannot be made read-only: proceed after N seconds without a write
  --before GTID          with restore, instead of --at: stop just before this transaction
  --skip GTIDS           with restore: leave out these transactions, as a failed restore suggests
  --events-off           with restore: run no scheduled events in the new Mysql, so that its data stay as restored
  -f, --filename FILE    with history and restore: the manifest of NAME, if that Mysql is deleted
  -o json                with status, backups, history, undo, checksum and check NAME: print JSON
  --version              print the version of this plugin
  --help                 this text

Options of history:
  --since DURATION       only transactions newer than this, such as 90s, 1h30m or 2d
  --until DURATION       only transactions older than this
  --since-time TIME      like --since, with a time such as 2026-12-17T14:00:00Z
  --until-time TIME      like --until, with a time
  --database DB          only changes in this database
  --table NAME           only changes of this table, as TABLE or DB.TABLE; can be repeated
  --column NAME          only updates that changed this column; can be repeated
  --session ID           only transactions of this session; can be repeated
  --kind KIND            only insert, update, delete or ddl; can be repeated
  --min-size SIZE        only transactions that take this much of the log, such as 500k or 1Mi
  --limit N              list at most N transactions (50; up to 10000)
  --image IMAGE          the operator's image, if the plugin cannot find it

Options of undo, which exits with 3 if a dry run finds conflicts, or if they stop it:
  --exclude DB.TABLE     leave this table as it is; can be repeated
  --dry-run              only show the plan
  --yes                  carry out the plan without asking
  --skip-conflicts       revert the other rows and columns, instead of stopping at conflicts
  --conflicts FILE       write the keys and old values of conflicting rows as JSON lines; - is standard output
  --split-transactions   commit in parts if the rows do not fit one transaction of the group
  --set-aside            rename the tables that have replaced the dropped ones, as after loading a dump
  --restore              get the old rows from a restore, even if the binary log has them
  --image IMAGE          the operator's image, if the plugin cannot find it

The plugin runs kubectl with your credentials. Each verb needs these RBAC permissions:
${table(Object.entries(SUBCOMMANDS).map(([name, { needs }]) => [`  ${name}`, needs]))}`;

/** The flags that only some subcommands take, each followed by those subcommands. */
const FLAG_OWNERS = [
  ['table', 'export', 'history'],
  ['filename', 'history', 'restore'],
  ['before', 'restore'],
  ['skip', 'restore'],
  ['events-off', 'restore'],
  ['since', 'history'],
  ['since-time', 'history'],
  ['until', 'history'],
  ['until-time', 'history'],
  ['kind', 'history'],
  ['column', 'history'],
  ['session', 'history'],
  ['min-size', 'history'],
  ['limit', 'history'],
  ['image', 'history', 'undo'],
  ['exclude', 'undo'],
  ['yes', 'undo'],
  ['dry-run', 'undo'],
  ['skip-conflicts', 'undo'],
  ['conflicts', 'undo'],
  ['set-aside', 'undo'],
  ['restore', 'undo'],
  ['keep-definers', 'import'],
  ['split-transactions', 'import', 'undo'],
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
  for (const [flag, ...owners] of FLAG_OWNERS)
    if (values[flag] !== undefined && !owners.some((owner) => owner === name))
      throw new CommandError(`${name} takes no --${flag}`);
  const { namespace, context, kubeconfig } = values;
  return verb.run({
    kubectl: new Kubectl({ namespace, context, kubeconfig }),
    args: rest,
    rest: end < 0 ? [] : args.slice(end + 1),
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
