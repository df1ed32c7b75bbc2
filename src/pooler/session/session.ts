/** All that the pooler knows of a client's session, and whether that may move to another server connection. */
import type { PinReason } from '../../api/pooler-report.ts';
import { STATUS, TRACKED } from '../protocol/constants.ts';
import type { Change, Ending, Ok, SqlError } from '../protocol/replies.ts';
import type { Listener } from '../protocol/response.ts';
import { Diagnostics, type Outcome } from './diagnostics.ts';
import { type Statement, Statements } from './statements.ts';
import type { StatementTexts } from './texts.ts';
import type { Traits } from './traits.ts';
import { TransactionState } from './transaction.ts';
import {
  ALWAYS_CARRIED,
  type Context,
  carriedFor,
  differing,
  inOrder,
  isOfTransactions,
} from './variables.ts';

/** What the trackers would report on a direct connection. */
export interface Tracking {
  /** Separated by commas, or `*`. */
  readonly variables: string;
  readonly hasSchema: boolean;
  readonly hasTransactions: boolean;
}

/** A busy client is not probed after each statement, and a missing grant may come. */
const [PROBE_AGAIN_MS, RETRY_PROBE_MS] = [500, 3_000];

const HAS_BACKSLASH_BYTES = /big5|cp932|gbk|gb18030|sjis/;
const WRITE_TIMEOUT = 'net_write_timeout';
const DEFAULT_WRITE_TIMEOUT_SECONDS = 60;

export class Session implements Listener {
  readonly transaction = new TransactionState();
  readonly diagnostics = new Diagnostics();
  readonly statements: Statements;
  /** As last read, and whether a tracker has reported a change since. */
  context: Context = { database: '', variables: new Map() };
  isContextStale = false;
  carried: readonly string[] = ALWAYS_CARRIED;
  lastInsertId = '0';
  /** CURRENT_ROLE() after the login. */
  role = 'NONE';
  /** Undefined: the client sees all that the trackers report. */
  tracking: Tracking | undefined;
  /** It lasts until the session is reset. */
  lastingPin: PinReason | undefined;
  readonly #seesTrackers: boolean;
  /** The trackers' news since the client's last OK. After an error or an old-style EOF, the probe gets them first. */
  readonly #unshown = new Map<string, Change>();
  #writeTimeout: string | undefined;
  #found: { readonly reason: PinReason; readonly at: number; isStale: boolean } | undefined;

  constructor(texts: StatementTexts, seesTrackers: boolean) {
    this.statements = new Statements(texts);
    this.#seesTrackers = seesTrackers;
  }

  /** Undefined: in its character set, a backslash may be the second byte of a character. */
  get backslashEscapes(): boolean | undefined {
    if (this.transaction.status & STATUS.NO_BACKSLASH_ESCAPES) return false;
    return HAS_BACKSLASH_BYTES.test(this.context.variables.get('character_set_client') ?? '')
      ? undefined
      : true;
  }

  /** The server gives up a client that reads nothing for this long, but behind a full socket the pooler would not notice. */
  get writeTimeoutMs(): number {
    return (
      1_000 *
      Number(this.#writeTimeout ?? this.context.variables.get(WRITE_TIMEOUT) ?? DEFAULT_WRITE_TIMEOUT_SECONDS)
    );
  }

  /** Undefined: only a probe can tell. `isUrgent`: any statement since the last probe is worth another one. */
  pin(now: number, isUrgent = false): PinReason | undefined {
    const held = this.lastingPin ?? this.transaction.hold;
    if (held) return held;
    if (this.statements.pins) return 'prepared-statement';
    if (!this.#found) return undefined;
    const { reason, at, isStale } = this.#found;
    if (reason === 'no-probe') return now - at < RETRY_PROBE_MS ? reason : undefined;
    return isStale && (isUrgent || now - at >= PROBE_AGAIN_MS) ? undefined : reason;
  }

  /** What a probe has found. No statement removes a user variable. */
  probed(reason: PinReason | undefined, at: number): void {
    if (reason === 'user-variable') this.lastingPin ??= reason;
    this.#found = reason && { reason, at, isStale: false };
  }

  /** Prepared statements share a context for as long as it is the same. */
  readContext(context: Context): void {
    const { database, variables } = this.context;
    const isSame =
      database === context.database &&
      context.variables.entries().every(([name, value]) => variables.get(name) === value);
    if (!isSame) this.context = context;
    this.isContextStale = false;
  }

  /** Before a statement is sent. */
  begins({ pin, namesTrackers }: Traits): void {
    // no reset ends this one
    this.lastingPin = pin === 'role' ? pin : (this.lastingPin ?? pin);
    if (namesTrackers) this.tracking = undefined;
  }

  /** After a command. `traits`: of the statement, if it has run one. */
  ran(traits: Traits | undefined, response: Outcome): void {
    this.transaction.ran(traits, response.error !== undefined);
    this.diagnostics.ran(traits, response);
    if (this.#found && traits) this.#found.isStale = true;
  }

  /** The error is the statement's, and the server lists it unless the pooler has had to change the context back. */
  failedToPrepare({ text, context }: Statement, error: SqlError): void {
    this.ran(text.traits, { error, warnings: 0, hasRows: false });
    if (context.database !== this.context.database || differing(context, this.context).length > 0)
      this.diagnostics.lose('row-count', 'warnings');
  }

  ended(ending: Ending): void {
    this.transaction.ended(ending);
    this.announce(ending);
    for (const { kind, subject, value } of ending.changes ?? []) {
      if (kind === TRACKED.SCHEMA) this.isContextStale = true;
      if (kind === TRACKED.VARIABLE) this.#changed(subject, value);
    }
  }

  /** In the next OK that the client gets. */
  announce({ changes = [] }: Ending): void {
    for (const change of this.#seesTrackers ? changes : [])
      if (this.#isTracked(change))
        this.#unshown.set(change.kind === TRACKED.VARIABLE ? change.subject : `${change.kind}`, change);
  }

  shown(ok: Ok): Ok {
    if (this.#unshown.size === 0 && !(ok.status & STATUS.STATE_CHANGED)) return ok;
    const changes = [...this.#unshown.values()];
    this.#unshown.clear();
    return { ...ok, changes };
  }

  #changed(variable: string, value: string): void {
    if (variable === WRITE_TIMEOUT) this.#writeTimeout = value;
    const names = carriedFor(variable);
    if (!names) this.lastingPin ??= 'system-variable';
    for (const name of names ?? []) {
      this.isContextStale ||= !isOfTransactions(name);
      if (!this.carried.includes(name)) this.carried = inOrder([...this.carried, name]);
    }
  }

  #isTracked({ kind, subject }: Change): boolean {
    if (!this.tracking) return true;
    const { variables, hasSchema, hasTransactions } = this.tracking;
    if (kind === TRACKED.VARIABLE) return variables.split(',').some((one) => one === '*' || one === subject);
    if (kind === TRACKED.SCHEMA) return hasSchema;
    return hasTransactions || (kind !== TRACKED.TRANSACTION && kind !== TRACKED.CHARACTERISTICS);
  }
}
