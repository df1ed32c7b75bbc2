/**
 * Tracks a client's prepared statements. The client uses ids that the pooler assigns, because a statement has
 * a different id on each server connection.
 */
import { type ExecuteParameterTypes, findParameterTypes, withParameterTypes } from '../protocol/commands.ts';
import { COM, STATUS } from '../protocol/constants.ts';
import type { ResponseStreamParser } from '../protocol/response-stream-parser.ts';
import type { StatementText, StatementTexts } from './prepared-sql-store.ts';
import type { Context } from './restorable-variables.ts';

export interface Statement {
  readonly text: StatementText;
  /** The database and system variables that were in effect when the client prepared the statement. */
  readonly context: Context;
  readonly parameters: number;
  /** The statement's id on the current server connection, or undefined if it has not been prepared there. */
  serverId: number | undefined;
  /**
   * The parameter types that the client last sent. `hasSentTypes` says whether the current server connection
   * has received them.
   */
  types: string | undefined;
  hasSentTypes: boolean;
}

/**
 * A reason why a prepared statement cannot move to another server connection: an open cursor, pending long
 * data, or SQL or parameter types that the pooler could not record.
 */
type Tie = 'cursor' | 'long-data' | 'unreadable';

export class Statements {
  readonly #texts: StatementTexts;
  readonly #all = new Map<number, Statement>();
  readonly #ties = new Map<Statement, Set<Tie>>();
  #lastId = 0;

  constructor(texts: StatementTexts) {
    this.#texts = texts;
  }

  get pins(): boolean {
    return this.#ties.size > 0;
  }

  /** True if the pod's memory budget for prepared statements is used up. */
  get isFull(): boolean {
    return this.#texts.isFull;
  }

  isTied(statement: Statement): boolean {
    return this.#ties.has(statement);
  }

  get(id: number): Statement | undefined {
    return this.#all.get(id);
  }

  all(): MapIterator<Statement> {
    return this.#all.values();
  }

  /** Registers a statement that the server has prepared, and returns the id that the client is to use. */
  add(text: StatementText, context: Context, serverId: number, parameters: number): number {
    const statement = {
      text: this.#texts.keep(text),
      context,
      parameters,
      serverId,
      types: undefined,
      hasSentTypes: false,
    };
    do this.#lastId = (this.#lastId % 0x7fff_ffff) + 1;
    while (this.#all.has(this.#lastId));
    this.#all.set(this.#lastId, statement);
    this.tie(statement, 'unreadable', text.sql === undefined);
    return this.#lastId;
  }

  close(id: number): void {
    const statement = this.#all.get(id);
    if (!statement) return;
    this.#all.delete(id);
    this.#ties.delete(statement);
    this.#texts.drop(statement.text);
  }

  closeAll(): void {
    for (const id of this.#all.keys()) this.close(id);
  }

  tie(statement: Statement, tie: Tie, holds: boolean): void {
    const ties = this.#ties.get(statement);
    if (holds) this.#ties.set(statement, (ties ?? new Set<Tie>()).add(tie));
    else if (ties?.delete(tie) && ties.size === 0) this.#ties.delete(statement);
  }

  /**
   * Records whether the statement has a cursor or long data after COM_STMT_EXECUTE, COM_STMT_FETCH or
   * COM_STMT_RESET. A failed fetch leaves the cursor as it was.
   */
  recordResponse(statement: Statement, code: number, { error, status }: ResponseStreamParser): void {
    if (code !== COM.FETCH) this.tie(statement, 'long-data', false);
    if (code === COM.FETCH && error) return;
    const hasCursor = (status & (STATUS.CURSOR_EXISTS | STATUS.LAST_ROW_SENT)) === STATUS.CURSOR_EXISTS;
    this.tie(statement, 'cursor', hasCursor && !error && code !== COM.RESET_STATEMENT);
  }

  /** Marks all statements as not prepared on the server, after the client has given up its connection. */
  forgetServer(): void {
    for (const statement of this.#all.values()) {
      statement.serverId = undefined;
      statement.hasSentTypes = false;
    }
  }

  /**
   * Records the parameter types of a COM_STMT_EXECUTE. Call it before the command can be refused, because the
   * client considers the types sent even then.
   */
  recordTypes(
    statement: Statement,
    payload: Buffer,
    capabilities: number,
  ): ExecuteParameterTypes | undefined {
    const binding = findParameterTypes(payload, statement.parameters, capabilities);
    if (binding === 'none') return undefined;
    if (!binding) this.tie(statement, 'unreadable', true);
    if (binding && !binding.types) return binding;
    statement.types = binding?.types?.toString('latin1');
    statement.hasSentTypes = false;
    return binding;
  }
}

/**
 * Returns the payload of a COM_STMT_EXECUTE, with the recorded parameter types inserted if the current server
 * connection has not received them.
 */
export const withRecordedTypes = (
  { types, hasSentTypes }: Statement,
  payload: Buffer,
  binding: ExecuteParameterTypes | undefined,
): Buffer =>
  binding && !binding.types && types && !hasSentTypes
    ? withParameterTypes(payload, binding.flagAt, Buffer.from(types, 'latin1'))
    : payload;
