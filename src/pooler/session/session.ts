/**
 * Tracks the state of a client's session, and whether the session may move to another server connection or is
 * pinned to its current one.
 */
import type { PinReason } from '../../api/pooler-report.ts';
import { FIRST_BYTE, STATUS, TRACKED } from '../protocol/constants.ts';
import type {
  Ok,
  ResultEndPacket,
  SessionStateChange,
  SqlError,
} from '../protocol/ok-error-and-row-packets.ts';
import type { Listener } from '../protocol/response-stream-parser.ts';
import type { Traits } from './classify-statement.ts';
import type { StatementTexts } from './prepared-sql-store.ts';
import { type Statement, Statements } from './prepared-statements.ts';
import { ProbeSchedule } from './probe-schedule.ts';
import {
  ALWAYS_CARRIED,
  type Context,
  differing,
  inRestoreOrder,
  isSameContext,
  variablesToRestoreFor,
  withVariable,
} from './restorable-variables.ts';
import { type Dialect, quotingIn } from './tokenize-query.ts';
import { Diagnostics, type Outcome } from './track-warnings-and-row-counts.ts';
import { TransactionState } from './transaction.ts';

/**
 * The session_track_* settings that the client would have on a direct connection. The pooler tracks more, and
 * filters the reports by these.
 */
export interface Tracking {
  /** The value of session_track_system_variables: names separated by commas, or `*`. */
  readonly variables: string;
  readonly hasSchema: boolean;
  readonly hasTransactions: boolean;
}

/** The variables that the server sets back at the end of a routine, which the tracker does not report. */
const LOCAL_TO_ROUTINE: readonly string[] = [
  'sql_mode',
  'character_set_client',
  'character_set_connection',
  'collation_connection',
];
const WRITE_TIMEOUT = 'net_write_timeout';
const DEFAULT_WRITE_TIMEOUT_SECONDS = 60;

export class Session implements Listener {
  readonly transaction = new TransactionState();
  readonly diagnostics = new Diagnostics();
  readonly statements: Statements;
  /** The session's database and system variables, as last read or reported by the trackers. */
  context: Context = { database: '', variables: new Map(), collation: { literal: undefined } };
  /** The version of the session's latest server, such as 80402. */
  serverVersion = 0;
  carried: readonly string[] = ALWAYS_CARRIED;
  lastInsertId = '0';
  /** The value of CURRENT_ROLE() right after the login. */
  role = 'NONE';
  /** The filter for session tracker reports to the client. If undefined, the client gets all of them. */
  tracking: Tracking | undefined;
  /** The reason, if any, why the session must stay on its server connection until it is reset. */
  lastingPin: PinReason | undefined;
  /** The reason, if any, that also applies after a reset (`detect-permanent-state.ts`). */
  permanentPin: PinReason | undefined;
  /** True if a CALL or EXECUTE has run since the last check for a resource group. */
  hasUncheckedCall = false;
  readonly #seesTrackers: boolean;
  /**
   * The session state changes (session_track_*) to add to the client's next OK packet. Error and EOF packets
   * cannot carry them, so the server may report a client's change only in its response to one of the pooler's
   * own statements.
   */
  readonly #pendingChanges = new Map<string, SessionStateChange>();
  readonly #probes = new ProbeSchedule();

  constructor(texts: StatementTexts, seesTrackers: boolean) {
    this.statements = new Statements(texts);
    this.#seesTrackers = seesTrackers;
  }

  get dialect(): Dialect {
    const { variables } = this.context;
    const { backslashEscapes, ansiQuotes } = quotingIn(variables.get('sql_mode') ?? '');
    return {
      backslashEscapes,
      ansiQuotes,
      characterSet: variables.get('character_set_client')?.slice(1, -1) ?? '',
      version: this.serverVersion,
    };
  }

  /** True if a statement was prepared under the current collation, and that has not been read yet. */
  get needsCollation(): boolean {
    const { collation } = this.context;
    return !collation.literal && this.statements.all().some((one) => one.context.collation === collation);
  }

  /**
   * The session's net_write_timeout. The pooler enforces it on a client that stops reading, because with full
   * socket buffers it would not notice that the server has closed the connection.
   */
  get writeTimeoutMs(): number {
    return 1_000 * Number(this.context.variables.get(WRITE_TIMEOUT) ?? DEFAULT_WRITE_TIMEOUT_SECONDS);
  }

  /**
   * Returns the known reason why the session must stay on its server connection, or undefined if the server
   * must be queried to find out. `isUrgent` waives the delays between such queries.
   */
  pin(now: number, isUrgent = false): PinReason | undefined {
    const held = this.permanentPin ?? this.lastingPin ?? this.transaction.hold;
    if (held) return held;
    if (this.statements.pins) return 'prepared-statement';
    return this.#probes.pin(now, isUrgent, this.diagnostics.areIrreplaceable);
  }

  /**
   * Records the reason, if any, that a check on the server found for keeping the session on its connection. A
   * user variable keeps it there until a reset, because no statement can remove one.
   */
  probed(reason: PinReason | undefined, at: number): void {
    if (reason === 'user-variable') this.lastingPin ??= reason;
    this.#probes.probed(reason, at);
  }

  /**
   * Stores the database and variables that were just read from the server. If they are unchanged, the old
   * object is kept, so that prepared statements share it.
   */
  readContext(context: Context): void {
    this.context.collation.literal ??= context.collation.literal;
    if (!isSameContext(this.context, context)) this.context = context;
  }

  /**
   * Updates the session from a statement's text, before the response is read. For example, a call of
   * CONNECTION_ID() ties the session to its server connection.
   */
  begins({ pin, namesTrackers, hasCallOrExecute }: Traits): void {
    if (pin === 'role') this.permanentPin = pin;
    this.lastingPin ??= pin;
    this.diagnostics.begins();
    this.hasUncheckedCall ||= hasCallOrExecute;
    if (namesTrackers) this.tracking = undefined;
  }

  /**
   * Updates the session's state after a command. `traits` is undefined if the command ran no SQL statement.
   */
  ran(traits: Traits | undefined, response: Outcome): void {
    this.transaction.ran(traits, response.error !== undefined);
    this.diagnostics.ran(traits, response);
    if (traits) this.#probes.ran(traits, response.error !== undefined, performance.now());
  }

  /**
   * Records that a client's prepared statement could not be prepared on its new server connection, as if its
   * execution had failed. The server still lists the error in SHOW WARNINGS, unless the pooler had to switch
   * the database or variables back afterwards.
   */
  failedToPrepare({ text, context }: Statement, error: SqlError): void {
    this.ran(text.traits, { error, warnings: 0, hadWarnings: false, hasRows: false, rowCount: -1 });
    if (context.database !== this.context.database || differing(context, this.context).length > 0)
      this.diagnostics.overwritten();
  }

  ended(ending: ResultEndPacket): void {
    this.transaction.ended(ending);
    this.announce(ending);
    // A result set can report these variables only from within a routine, or unchanged after a SET_VAR hint.
    const mayBeInRoutine = ending.status & STATUS.MORE_RESULTS && ending.head?.[0] === FIRST_BYTE.EOF;
    for (const { kind, subject, value } of ending.changes ?? []) {
      if (kind === TRACKED.SCHEMA && subject !== this.context.database)
        this.context = { ...this.context, database: subject };
      if (kind === TRACKED.VARIABLE && !(mayBeInRoutine && LOCAL_TO_ROUTINE.includes(subject)))
        this.#changed(subject, value);
    }
  }

  /** Queues the session state changes that the client tracks, to be sent in its next OK packet. */
  announce({ changes = [] }: ResultEndPacket): void {
    for (const change of this.#seesTrackers ? changes : [])
      if (this.#isTracked(change))
        this.#pendingChanges.set(
          change.kind === TRACKED.VARIABLE ? change.subject : `${change.kind}`,
          change,
        );
  }

  shown(ok: Ok): Ok {
    if (this.#pendingChanges.size === 0 && !(ok.status & STATUS.STATE_CHANGED)) return ok;
    const changes = [...this.#pendingChanges.values()];
    this.#pendingChanges.clear();
    return { ...ok, changes };
  }

  #changed(variable: string, value: string): void {
    this.context = withVariable(this.context, variable, value);
    const names = variablesToRestoreFor(variable);
    if (variable === 'optimizer_trace') this.permanentPin ??= 'system-variable';
    if (!names) this.lastingPin ??= 'system-variable';
    for (const name of names ?? []) {
      if (!this.carried.includes(name)) this.carried = inRestoreOrder([...this.carried, name]);
    }
  }

  #isTracked({ kind, subject }: SessionStateChange): boolean {
    if (!this.tracking) return true;
    const { variables, hasSchema, hasTransactions } = this.tracking;
    if (kind === TRACKED.VARIABLE) return variables.split(',').some((one) => one === '*' || one === subject);
    if (kind === TRACKED.SCHEMA) return hasSchema;
    return hasTransactions || (kind !== TRACKED.TRANSACTION && kind !== TRACKED.CHARACTERISTICS);
  }
}
