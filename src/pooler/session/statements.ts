/** A client's prepared statements. It knows them by ids of the pooler, as each server connection has other ones. */
import { type Binding, bindingIn, withTypes } from '../protocol/commands.ts';
import { COM, STATUS } from '../protocol/constants.ts';
import type { Response } from '../protocol/response.ts';
import type { StatementText, StatementTexts } from './texts.ts';
import type { Context } from './variables.ts';

export interface Statement {
  readonly text: StatementText;
  /** In which the client has prepared it. */
  readonly context: Context;
  readonly parameters: number;
  /** Undefined: the present server connection does not have it. */
  serverId: number | undefined;
  /** Of its parameters, as the client last sent them, and whether that connection has got them. */
  types: string | undefined;
  hasSentTypes: boolean;
}

/** What only the present server connection has of a statement. */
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

  /** The pod has no room for another one. */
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

  /** Returns the id for the client. */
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

  /** After the response to COM_STMT_EXECUTE, FETCH or RESET. A failed fetch leaves the cursor as it was. */
  answered(statement: Statement, code: number, { error, status }: Response): void {
    if (code !== COM.FETCH) this.tie(statement, 'long-data', false);
    if (code === COM.FETCH && error) return;
    const hasCursor = (status & (STATUS.CURSOR_EXISTS | STATUS.LAST_ROW_SENT)) === STATUS.CURSOR_EXISTS;
    this.tie(statement, 'cursor', hasCursor && !error && code !== COM.RESET_STATEMENT);
  }

  /** The server connection has gone to another client. */
  forgetServer(): void {
    for (const statement of this.#all.values()) {
      statement.serverId = undefined;
      statement.hasSentTypes = false;
    }
  }

  /** Before COM_STMT_EXECUTE may be refused: the client takes its types for sent even then. */
  noteTypes(statement: Statement, payload: Buffer, capabilities: number): Binding | undefined {
    const binding = bindingIn(payload, statement.parameters, capabilities);
    if (binding === 'none') return undefined;
    if (!binding) this.tie(statement, 'unreadable', true);
    if (binding && !binding.types) return binding;
    statement.types = binding?.types?.toString('latin1');
    statement.hasSentTypes = false;
    return binding;
  }
}

/** COM_STMT_EXECUTE, with the parameters' types if the present server connection has not got them. */
export const bound = (
  { types, hasSentTypes }: Statement,
  payload: Buffer,
  binding: Binding | undefined,
): Buffer =>
  binding && !binding.types && types && !hasSentTypes
    ? withTypes(payload, binding.flagAt, Buffer.from(types, 'latin1'))
    : payload;
