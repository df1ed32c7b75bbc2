/** Gives system variables of the running server the values that a dry run has found. */
import { Disconnected } from '../task.ts';
import type { Assignments, ConfigPort, DryRun, SetResult } from './port.ts';

/** Lines of an option file, by their variable. */
export type Lines = ReadonlyMap<string, readonly string[]>;

export interface Change {
  readonly names: readonly string[];
  readonly before: Lines;
  readonly after: Lines;
}

export interface SetOutcome {
  /** Those that need a restart. */
  readonly statics: readonly string[];
  readonly refusals: readonly string[];
}

export function byVariable(lines: readonly string[], { options }: DryRun): Lines {
  const variableOf = (line: string): string => {
    const name = line.replace(/[ =].*/, '').replace(/^loose_/, '');
    return options.has(name) ? name : name.replace(/^(skip|disable|enable|maximum)_(?=.)/, '');
  };
  return Map.groupBy(
    lines.filter((line) => /^[a-z]/.test(line)),
    variableOf,
  );
}

const LIVE_IN_GROUP =
  /^group_replication_(flow_control_|member_|recovery_|(transaction_size_limit|consistency|message_cache_size|autorejoin_tries)$)/;
/** Read when replication starts or TLS is set up; or the statement does something else than the option. */
const READ_AT_START =
  /^((group_replication|replica|slave|ssl|tls|admin|innodb_monitor)_|(default_table_encryption|max_heap_table_size|offline_mode)$)/;
/** Only a start computes their defaults. */
const COMPUTED_DEFAULTS: readonly string[] = [
  'innodb_io_capacity_max',
  'innodb_redo_log_capacity',
  'host_cache_size',
  'table_definition_cache',
  'thread_cache_size',
];
const BUFFER_POOL = 'innodb_buffer_pool_size';
/** Of the memory limit. With a larger pool, all members at once could run out of memory. */
const LIVE_POOL_SHARE = 3 / 4;

/** Rejects when the server cannot be asked just now. */
export async function setVariables(port: ConfigPort, change: Change, target: DryRun): Promise<SetOutcome> {
  const lines = byVariable(target.lines, target);
  const [statics, refusals, again]: [string[], string[], string[]] = [[], [], []];

  /** Although SET GLOBAL may take it. */
  async function needsRestart(name: string): Promise<boolean> {
    const entries = [...(change.before.get(name) ?? []), ...(change.after.get(name) ?? [])];
    if (entries.some((line) => line.includes(`maximum_${name}`))) return true;
    if (READ_AT_START.test(name)) return !LIVE_IN_GROUP.test(name);
    if (name !== BUFFER_POOL) return COMPUTED_DEFAULTS.includes(name) && !lines.has(name);
    return Number(target.options.get(name)) > LIVE_POOL_SHARE * ((await port.memoryLimit()) ?? Infinity);
  }

  async function set(name: string): Promise<SetResult> {
    const assignments = assignmentsFor(name, lines, target);
    return assignments ? port.setGlobal(assignments) : { is: 'static' };
  }

  for (const name of change.names) {
    if (await needsRestart(name)) statics.push(name);
    else {
      const { is } = await set(name);
      // the pool is rounded with a warning, and cannot be set again while it is resized
      if (is !== 'set' && !(is === 'adjusted' && name === BUFFER_POOL)) again.push(name);
    }
  }
  // one variable may limit another, as innodb_io_capacity_max does
  for (const name of again) {
    const result = await set(name);
    if (result.is === 'busy') throw new Disconnected(`the server cannot set ${name} just now`);
    if (result.is === 'refused' && change.after.has(name)) refusals.push(`${name}: ${result.why}`);
    else if (result.is === 'refused' || result.is === 'static') statics.push(name);
    // an unknown variable that is no option either is a loose one
    else if (result.is === 'unknown' && target.options.has(name)) statics.push(name);
  }
  return { statics, refusals };
}

/** Undefined: only mysqld can tell what the line means. */
function assignmentsFor(name: string, lines: Lines, { options }: DryRun): Assignments | undefined {
  // each resets the other
  if (name === 'character_set_server' || name === 'collation_server')
    return {
      character_set_server: options.get('character_set_server'),
      ...(lines.has('collation_server') && { collation_server: options.get('collation_server') }),
    };
  const variable = name === 'default_time_zone' ? 'time_zone' : name;
  const line = lines.get(name)?.at(-1);
  if (line === undefined) return { [variable]: undefined };
  if (options.has(name)) return { [variable]: options.get(name) ?? '' };
  // of a component or an installed plugin, which a dry run does not load
  const [, value] = /^\S+ = (\d+|[A-Za-z/].*)$/.exec(line) ?? [];
  return value === undefined ? undefined : { [variable]: value };
}
