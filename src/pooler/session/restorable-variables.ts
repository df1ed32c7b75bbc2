/**
 * The system variables that the pooler carries over when a client moves to another server connection. Setting
 * any other variable pins the client to its connection.
 */
import type { Row } from '../protocol/ok-error-and-row-packets.ts';

const names = (list: string): string[] => list.trim().split(/\s+/);

/**
 * The variables that are restored on each server connection even if the client never sets them. The login
 * determines some of them, and drivers cache the values that they have read.
 */
export const ALWAYS_CARRIED: readonly string[] = names(`
  autocommit character_set_client character_set_results collation_connection net_write_timeout sql_mode time_zone
  transaction_isolation transaction_read_only wait_timeout`);

/**
 * All variables that can be restored on another connection, in the order in which they are set. The order
 * matters, because setting max_join_size changes sql_big_selects.
 */
const CARRIED: readonly string[] = [
  ...ALWAYS_CARRIED,
  ...names(`
    auto_increment_increment auto_increment_offset big_tables block_encryption_mode bulk_insert_buffer_size
    collation_server completion_type cte_max_recursion_depth default_storage_engine default_tmp_storage_engine
    default_week_format div_precision_increment eq_range_index_dive_limit explain_format explain_json_format_version
    explicit_defaults_for_timestamp foreign_key_checks group_concat_max_len group_replication_consistency
    information_schema_stats_expiry innodb_lock_wait_timeout innodb_strict_mode innodb_table_locks interactive_timeout
    join_buffer_size lc_messages lc_time_names lock_wait_timeout long_query_time max_execution_time max_heap_table_size
    max_join_size max_sort_length max_sp_recursion_depth net_read_timeout optimizer_prune_level optimizer_search_depth
    optimizer_switch range_optimizer_max_mem_size read_buffer_size read_rnd_buffer_size sort_buffer_size
    sql_auto_is_null sql_big_selects sql_buffer_result sql_generate_invisible_primary_key sql_notes
    sql_quote_show_create sql_require_primary_key sql_safe_updates sql_select_limit sql_warnings tmp_table_size
    unique_checks windowing_use_high_precision`),
];

/**
 * Maps a changed variable to the variables that are restored in its place. A collation implies its character
 * set. The last insert id is always restored separately, and the server maintains statement_id itself.
 */
const CARRIED_INSTEAD: Readonly<Record<string, readonly string[]>> = {
  character_set_connection: ['collation_connection'],
  character_set_server: ['collation_server'],
  max_join_size: ['max_join_size', 'sql_big_selects'],
  identity: [],
  last_insert_id: [],
  statement_id: [],
};

/**
 * Returns the variables to restore on later connections once this variable has changed, or undefined if the
 * change cannot be restored.
 */
export const variablesToRestoreFor = (name: string): readonly string[] | undefined =>
  Object.hasOwn(CARRIED_INSTEAD, name) ? CARRIED_INSTEAD[name] : CARRIED.includes(name) ? [name] : undefined;

const READ_AT_EXECUTION: readonly string[] = names(`
  autocommit character_set_results collation_server max_join_size sql_big_selects transaction_isolation
  transaction_read_only`);

/**
 * False for the variables that are left alone when a statement is prepared again. They do not affect that,
 * and either setting them would disturb a transaction, or the tracker does not report their exact values.
 */
const affectsPreparing = (name: string): boolean =>
  CARRIED.includes(name) && !READ_AT_EXECUTION.includes(name);

export const COLLATION = 'collation_connection';

/**
 * The current database and the system variables, on which a statement's meaning depends. The database name is
 * in UTF-8, or '' for none. The variables' values are SQL literals.
 */
export interface Context {
  readonly database: string;
  readonly variables: ReadonlyMap<string, string>;
  /**
   * The value of collation_connection. After SET NAMES the tracker reports only the character set, so the
   * value is filled in when it is next read. All contexts since that statement share this object.
   */
  readonly collation: { literal: string | undefined };
}

const literalIn = ({ variables, collation }: Context, name: string): string | undefined =>
  name === COLLATION ? collation.literal : variables.get(name);

/**
 * Returns a variable's value as SQL, or undefined if it has characters that could be misread under some
 * sql_mode or character set. The tracker reports ON and OFF where a SELECT returns 1 and 0.
 */
export function literalOf(value: string | null | undefined): string | undefined {
  if (value === null) return 'NULL';
  if (value === 'ON' || value === 'OFF') return value === 'ON' ? '1' : '0';
  if (value === undefined || !/^[\w,=+:/.-]*$/.test(value)) return undefined;
  return /^\d+(\.\d+)?$/.test(value) ? value : `'${value}'`;
}

/** Returns the context after the tracker has reported a variable. If unchanged, it is the same object. */
export function withVariable(context: Context, name: string, value: string): Context {
  if (name === 'character_set_connection') return { ...context, collation: { literal: undefined } };
  const literal = affectsPreparing(name) && literalOf(value);
  if (!literal || literal === literalIn(context, name)) return context;
  if (name === COLLATION) return { ...context, collation: { literal } };
  return { ...context, variables: new Map(context.variables).set(name, literal) };
}

export const inRestoreOrder = (wanted: Iterable<string>): string[] => {
  const all = new Set(wanted);
  return CARRIED.filter((name) => all.has(name));
};

/**
 * Builds a SELECT of the expressions. The casts and the LIMIT make its result independent of the client's
 * character_set_results and sql_select_limit. An extra, empty text column reveals the collation of results in
 * its column definition, since reading character_set_results gives only the character set.
 */
export const selectOf = (expressions: readonly string[]): string =>
  `SELECT ${expressions.map((one) => `CAST(${one} AS BINARY) v`).join(',')},_latin1'' v LIMIT 1`;

export const contextColumns = (wanted: readonly string[]): string[] => [
  'DATABASE()',
  ...wanted.map((name) => `@@session.${name}`),
];

/**
 * Builds a Context from a row with the columns of `contextColumns`. Returns undefined if a value has no
 * safe literal.
 */
export function contextIn(
  [database, ...values]: Row,
  wanted: readonly string[],
  resultsCollation: number,
): Context | undefined {
  const variables = new Map<string, string>();
  for (const [index, name] of wanted.entries()) {
    const value = name === 'character_set_results' && values[index] ? `${resultsCollation}` : values[index];
    const literal = literalOf(value);
    if (!literal) return undefined;
    variables.set(name, literal);
  }
  return { database: database ?? '', variables, collation: { literal: variables.get(COLLATION) } };
}

export const assignments = (
  context: Context,
  wanted: Iterable<string> = context.variables.keys(),
): string[] => inRestoreOrder(wanted).map((name) => `${name}=${literalIn(context, name) ?? 'DEFAULT'}`);

export const isSameContext = (one: Context, other: Context): boolean =>
  one.database === other.database && CARRIED.every((name) => literalIn(one, name) === literalIn(other, name));

/** Returns the names of the variables that differ between two contexts, and affect preparing a statement. */
export const differing = (one: Context, other: Context): string[] =>
  one === other
    ? []
    : CARRIED.filter((name) => literalIn(one, name) !== literalIn(other, name) && affectsPreparing(name));
