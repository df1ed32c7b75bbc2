/** Parses and builds the payloads of MySQL commands, as far as the pooler needs them. */
import { int, ProtocolError, Reader, raw } from './bytes.ts';
import { CLIENT, COM } from './constants.ts';
import type { ResponseKind } from './response-stream-parser.ts';

/**
 * The kind of response to expect for each command that the pooler forwards. The commands for replication and
 * clone are absent, and so are refused.
 */
export const SHAPES: ReadonlyMap<number, ResponseKind> = new Map<number, ResponseKind>([
  [COM.QUERY, 'result'],
  [COM.EXECUTE, 'result'],
  [COM.PREPARE, 'prepared'],
  [COM.FETCH, 'rows'],
  [COM.RESET_STATEMENT, 'result'],
  [COM.INIT_DB, 'result'],
  [COM.PING, 'result'],
  [COM.RESET_CONNECTION, 'result'],
  [COM.FIELD_LIST, 'rows'],
  [COM.SET_OPTION, 'rows'],
  [COM.DEBUG, 'rows'],
  [COM.STATISTICS, 'text'],
  [COM.REFRESH, 'result'],
  [COM.PROCESS_INFO, 'result'],
  [COM.PROCESS_KILL, 'result'],
]);

export const command = (code: number, text = ''): Buffer => Buffer.concat([int(1, code), raw(text)]);

/**
 * The COM_QUERY prefix for a query without attributes: a parameter count of 0 and a parameter set count of 1.
 */
const NO_ATTRIBUTES = '\x00\x01';

export const queryPayload = (sql: string, capabilities: number): Buffer =>
  command(COM.QUERY, capabilities & CLIENT.QUERY_ATTRIBUTES ? NO_ATTRIBUTES + sql : sql);

/**
 * Returns the SQL text of a COM_QUERY. If the query attributes before it cannot be parsed, returns everything
 * after the command byte.
 */
export function sqlIn(payload: Buffer, capabilities: number): string {
  const start = capabilities & CLIENT.QUERY_ATTRIBUTES ? unlessMalformed(() => afterAttributes(payload)) : 1;
  return payload.toString('latin1', start ?? 1);
}

/**
 * The size in bytes of each fixed-size type of the binary protocol, by type code. Values of other types begin
 * with their length. In a parameter, unlike in a row, that includes INT24 and YEAR.
 */
const SIZES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 4: 4, 5: 8, 6: 0, 8: 8 };

function afterAttributes(payload: Buffer): number {
  const reader = new Reader(payload, 1);
  const count = reader.length();
  reader.length();
  if (count === 0) return reader.at;
  const nulls = reader.bytes(Math.ceil(count / 8));
  reader.bytes(1);
  for (const [index, type] of readTypes(reader, count, true).entries())
    if (!((nulls[index >> 3] ?? 0) & (1 << (index & 7)))) reader.bytes(SIZES[type] ?? reader.length());
  return reader.at;
}

function readTypes(reader: Reader, count: number, hasNames: boolean): number[] {
  const types: number[] = [];
  while (types.length < count) {
    types.push(reader.int(2) & 0xff);
    if (hasNames) reader.counted();
  }
  return types;
}

/**
 * The parameter types in a COM_STMT_EXECUTE. A client sends them only when they change, so they may be
 * absent.
 */
export interface ExecuteParameterTypes {
  /** The offset in the payload of the flag byte that says whether parameter types follow. */
  readonly flagAt: number;
  readonly types: Buffer | undefined;
}

const HAS_PARAMETER_COUNT = 0x08;

/**
 * Finds the parameter types in a COM_STMT_EXECUTE. Returns `none` if the command has no parameters, and
 * undefined if they cannot be parsed.
 */
export const findParameterTypes = (
  payload: Buffer,
  parameters: number,
  capabilities: number,
): ExecuteParameterTypes | 'none' | undefined =>
  unlessMalformed(() => {
    const reader = new Reader(payload, 5);
    const flags = reader.int(1);
    reader.bytes(4);
    const hasNames = (capabilities & CLIENT.QUERY_ATTRIBUTES) !== 0;
    const count = hasNames && (parameters > 0 || flags & HAS_PARAMETER_COUNT) ? reader.length() : parameters;
    if (count === 0) return 'none';
    reader.bytes(Math.ceil(count / 8));
    const flagAt = reader.at;
    if (reader.int(1) === 0) return { flagAt, types: undefined };
    readTypes(reader, count, hasNames);
    return { flagAt, types: payload.subarray(flagAt + 1, reader.at) };
  });

export const withParameterTypes = (payload: Buffer, flagAt: number, types: Buffer): Buffer =>
  Buffer.concat([payload.subarray(0, flagAt), int(1, 1), types, payload.subarray(flagAt + 1)]);

/**
 * Runs a parser, and returns undefined if the command is malformed. Rejecting such a command is left to the
 * server.
 */
function unlessMalformed<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
