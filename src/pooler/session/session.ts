/**
 * Tracks the state of a client's session, and whether the session may move to another server connection or is
 * pinned to its current one.
 */
import type { PinReason } from '../../api/pooler-report.ts';
import { STATUS, TRACKED } from '../protocol/constants.ts';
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
import {
  ALWAYS_CARRIED,
  type Context,
  controlsTransactions,
  differing,
  inRestoreOrder,
  variablesToRestoreFor,
} from './restorable-variables.ts';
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

/**
 * The minimum interval between checks on the server of whether a session still has state that ties it to its
 * connection. Without it, a busy client would be checked after each statement.
 */
const PROBE_AGAIN_MS = 500;
/**
 * The delay before the pooler retries a failed call of the stored procedure that inspects a session's state.
 * The account may have been granted access to it by then.
 */
const RETRY_PROBE_MS = 3_000;

const HAS_BACKSLASH_BYTES = /big5|cp932|gbk|gb18030|sjis/;
const WRITE_TIMEOUT = 'net_write_timeout';
const DEFAULT_WRITE_TIMEOUT_SECONDS = 60;

export class Session implements Listener {
  readonly transaction = new TransactionState();
  readonly diagnostics = new Diagnostics();
  readonly statements: Statements;
  /**
   * The session's database and system variables as last read. `isContextStale` is true if the server has
   * reported a change since.
   */
  context: Context = { database: '', variables: new Map() };
  isContextStale = false;
  carried: readonly string[] = ALWAYS_CARRIED;
  lastInsertId = '0';
  /** The value of CURRENT_ROLE() right after the login. */
  role = 'NONE';
  /** The filter for session tracker reports to the client. If undefined, the client gets all of them. */
  tracking: Tracking | undefined;
  /** The reason, if any, why the session must stay on its server connection until it is reset. */
  lastingPin: PinReason | undefined;
  readonly #seesTrackers: boolean;
  /**
   * The session state changes (session_track_*) to add to the client's next OK packet. Error and EOF packets
   * cannot carry them, so the server may report a client's change only in its response to one of the pooler's
   * own statements.
   */
  readonly #pendingChanges = new Map<string, SessionStateChange>();
  #writeTimeout: string | undefined;
  #lastProbe: { readonly reason: PinReason; readonly at: number; isStale: boolean } | undefined;

  constructor(texts: StatementTexts, seesTrackers: boolean) {
    this.statements = new Statements(texts);
    this.#seesTrackers = seesTrackers;
  }

  /**
   * Whether a backslash is an escape character in the session's strings. It is undefined if, in the client's
   * character set, that byte can also be the second byte of a character.
   */
  get backslashEscapes(): boolean | undefined {
    if (this.transaction.status & STATUS.NO_BACKSLASH_ESCAPES) return false;
    return HAS_BACKSLASH_BYTES.test(this.context.variables.get('character_set_client') ?? '')
      ? undefined
      : true;
  }

  /**
   * The session's net_write_timeout. The pooler enforces it on a client that stops reading, because with full
   * socket buffers it would not notice that the server has closed the connection.
   */
  get writeTimeoutMs(): number {
    return (
      1_000 *
      Number(this.#writeTimeout ?? this.context.variables.get(WRITE_TIMEOUT) ?? DEFAULT_WRITE_TIMEOUT_SECONDS)
    );
  }

  /**
   * Returns the known reason why the session must stay on its server connection, or undefined if the server
   * must be queried to find out. The reason from the last such query expires once the client has run another
   * statement and PROBE_AGAIN_MS has passed. `isUrgent` waives that delay.
   */
  pin(now: number, isUrgent = false): PinReason | undefined {
    const held = this.lastingPin ?? this.transaction.hold;
    if (held) return held;
    if (this.statements.pins) return 'prepared-statement';
    if (!this.#lastProbe) return undefined;
    const { reason, at, isStale } = this.#lastProbe;
    if (reason === 'no-probe') return now - at < RETRY_PROBE_MS ? reason : undefined;
    return isStale && (isUrgent || now - at >= PROBE_AGAIN_MS) ? undefined : reason;
  }

  /**
   * Records the reason, if any, that a check on the server found for keeping the session on its connection. A
   * user variable keeps it there until a reset, because no statement can remove one.
   */
  probed(reason: PinReason | undefined, at: number): void {
    if (reason === 'user-variable') this.lastingPin ??= reason;
    this.#lastProbe = reason && { reason, at, isStale: false };
  }

  /**
   * Stores the database and variables that were just read from the server. If they are unchanged, the old
   * object is kept, so that prepared statements share it.
   */
  readContext(context: Context): void {
    const { database, variables } = this.context;
    const isSame =
      database === context.database &&
      context.variables.entries().every(([name, value]) => variables.get(name) === value);
    if (!isSame) this.context = context;
    this.isContextStale = false;
  }

  /**
   * Updates the session from a statement's text, before the response is read. For example, a call of
   * CONNECTION_ID() ties the session to its server connection.
   */
  begins({ pin, namesTrackers }: Traits): void {
    // Keep the first reason that ties the session to its connection, except that `role` (from SET RESOURCE
    // GROUP) replaces any other. It is the only one that still applies after COM_RESET_CONNECTION.
    this.lastingPin = pin === 'role' ? pin : (this.lastingPin ?? pin);
    if (namesTrackers) this.tracking = undefined;
  }

  /**
   * Updates the session's state after a command. `traits` is undefined if the command ran no SQL statement.
   */
  ran(traits: Traits | undefined, response: Outcome): void {
    this.transaction.ran(traits, response.error !== undefined);
    this.diagnostics.ran(traits, response);
    if (this.#lastProbe && traits) this.#lastProbe.isStale = true;
  }

  /**
   * Records that a client's prepared statement could not be prepared on its new server connection, as if its
   * execution had failed. The server still lists the error in SHOW WARNINGS, unless the pooler had to switch
   * the database or variables back afterwards.
   */
  failedToPrepare({ text, context }: Statement, error: SqlError): void {
    this.ran(text.traits, { error, warnings: 0, hasRows: false });
    if (context.database !== this.context.database || differing(context, this.context).length > 0)
      this.diagnostics.lose('row-count', 'warnings');
  }

  ended(ending: ResultEndPacket): void {
    this.transaction.ended(ending);
    this.announce(ending);
    for (const { kind, subject, value } of ending.changes ?? []) {
      if (kind === TRACKED.SCHEMA) this.isContextStale = true;
      if (kind === TRACKED.VARIABLE) this.#changed(subject, value);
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
    if (variable === WRITE_TIMEOUT) this.#writeTimeout = value;
    const names = variablesToRestoreFor(variable);
    if (!names) this.lastingPin ??= 'system-variable';
    for (const name of names ?? []) {
      this.isContextStale ||= !controlsTransactions(name);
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
