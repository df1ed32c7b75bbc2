/**
 * Derives from a query's tokens the properties (traits) that matter for pooling, such as whether it reads
 * ROW_COUNT(). A check on the server, and never the text, decides that a connection may be shared.
 */
import type { PinReason } from '../../api/pooler-report.ts';
import {
  isControl,
  type KnownStatement,
  knownStatement,
  objectDefinedBy,
  sqlModeSetBy,
} from './statement-forms.ts';
import { type Dialect, quotingIn, Tokenizer, type TokenListener } from './tokenize-query.ts';

/** A result of the previous statement that SQL can read: ROW_COUNT(), FOUND_ROWS() or the warnings. */
export type Diagnostic = 'row-count' | 'found-rows' | 'warnings';

class Findings {
  /** The diagnostics that the query reads from an earlier command. */
  reads: readonly Diagnostic[] = [];
  /** A reason to pin the session until it is reset, without a check on the server. */
  pin: PinReason | undefined;
  /** The state that a check on the server will probably find after the query, such as a temporary table. */
  creates: PinReason | undefined;
  /** True if the query may end such state, as DROP TABLE does. */
  mayRelease = false;
  /** True if the query may change the trackers, so that the client gets their reports unfiltered. */
  namesTrackers = false;
  /** True if a statement leaves the warnings of an earlier one in place, as SHOW WARNINGS does. */
  keepsWarnings = false;
  calculatesFoundRows = false;
  /** True if a statement replaces FOUND_ROWS() when it succeeds. */
  setsFoundRows = false;
  setsCollation = false;
  maySetSavepoint = false;
  /** True if the query has a CALL or EXECUTE, and so runs statements that its text does not show. */
  hasCallOrExecute = false;
  /** True if the query sets up a session or cancels a query. It may use the reserved connection. */
  isControl = false;
  /** These three are set only if the whole query is exactly that one statement. */
  kill: KnownStatement['kill'];
  showWarnings: KnownStatement['showWarnings'];
  endsTransaction: KnownStatement['endsTransaction'];
}
export type Traits = Readonly<Findings>;

const words = (list: string): ReadonlySet<string> => new Set(list.split(' '));
const nameIn = (token: string): string => (token.startsWith('`') ? token.slice(1) : token);

/** The number of a statement's first tokens that are kept. They suffice to tell what kind it is. */
const START_TOKENS = 24;
/** After these tokens, a name with empty parentheses is a table or a stored routine. */
const BEFORE_OBJECT = words('. into insert replace ignore low_priority delayed call');
/** UPDATE is not among these, because it leaves FOUND_ROWS() alone if no row can match. */
const SETS_FOUND_ROWS = words('select ( table values do');
const SHOWN_BY_SELECT = words('tables databases schemas columns fields index keys variables collation');
const MAY_RELEASE = words('drop deallocate unlock handler');
const FLOW_CONTROL = words('if case loop while repeat');
const SETS_COLLATION = words('names character charset character_set_connection collation_connection');

/** Reads one query, whole or in chunks. */
export class QueryReader implements TokenListener {
  #found = new Findings();
  readonly #tokenizer: Tokenizer;
  /** The offset at which each read of a diagnostic was recognised, in the chunk that was then being read. */
  readonly readAt: Partial<Record<Diagnostic, number>> = {};
  #at = 0;
  #isStreamed = false;
  #statements = 0;
  #start: string[] = [];
  /** The four tokens before the current one, the nearest first. */
  readonly #before: [string, string, string, string] = ['', '', '', ''];
  #depth = 0;
  #hasSelect = false;
  /** The kind of object that the current statement defines, once that is known. */
  #defines: ReturnType<typeof objectDefinedBy>;
  /** The findings up to the latest definition of a stored program. */
  #beforeProgram: Findings | undefined;
  /** The number of a stored program's BEGIN blocks that have not ended. */
  #openBlocks = 0;
  /** The first statement, and the number of comments up to its end. */
  #first: { readonly start: readonly string[]; readonly comments: number } | undefined;

  constructor(dialect: Dialect) {
    this.#tokenizer = new Tokenizer(dialect, this);
  }

  /** The traits of the text so far. */
  get traits(): Traits {
    return this.#found;
  }

  get skipsLiterals(): boolean {
    return this.#start.length === START_TOKENS;
  }

  read(chunk: string, isLast: boolean): this {
    this.#isStreamed ||= !isLast;
    this.#tokenizer.read(chunk, isLast);
    if (!isLast) return this;
    this.#endStatement();
    const { comments, isUnclosed, hasDeprecatedComment } = this.#tokenizer;
    // The server answers a comment after the semicolon as a further statement.
    if (this.#statements === 1 && this.#first?.comments === comments && !isUnclosed)
      Object.assign(this.#found, knownStatement(this.#first.start));
    // The server would list the warning about the comment too.
    if (hasDeprecatedComment) this.#found.showWarnings = undefined;
    return this;
  }

  token(token: string, at: number): void {
    const before = this.#before;
    this.#at = at;
    if (this.#isStreamed && (this.#beforeProgram || this.#defines === 'program')) this.#countBlocks(token);
    if (token === ';') this.#endStatement();
    else {
      if (this.#start.length < START_TOKENS) this.#readStart(token);
      if (this.#defines !== 'program' && this.#defines !== 'view') this.#readCode(token);
    }
    before[3] = before[2];
    before[2] = before[1];
    before[1] = before[0];
    before[0] = token;
  }

  /**
   * Tracks whether a streamed query is within a program's body. A refusal cannot wait for the END that would
   * prove it. BEGIN after a body starts a transaction, and is told apart by the token that follows.
   */
  #countBlocks(token: string): void {
    const [last, second] = this.#before;
    if (last === 'begin' && /^[a-z`]/.test(token) && token !== 'work') this.#openBlocks += 1;
    if (last === 'end' && (second === ';' || second === 'begin') && !FLOW_CONTROL.has(token))
      this.#openBlocks -= 1;
  }

  #readStart(token: string): void {
    const start = this.#start;
    start.push(token);
    const [verb] = start;
    if (verb === 'create' || verb === 'alter') this.#defines ??= objectDefinedBy(start);
    const isShown = verb === 'show' && (start.length === 2 || start[1] === 'count');
    if (isShown ? token === 'warnings' || token === 'errors' : verb === 'get' && token === 'diagnostics') {
      this.#found.keepsWarnings = true;
      this.#reads('warnings');
    }
  }

  #readCode(token: string): void {
    const found = this.#found;
    const before = this.#before;
    if (token === '(') this.#depth += 1;
    else if (token === ')') this.#depth -= 1;
    else if (token === 'select' || token === 'table') this.#readQueryBlock(token);
    else if (token === 'sql_calc_found_rows') found.calculatesFoundRows = true;
    if (before[0] === '(' && !BEFORE_OBJECT.has(before[2])) this.#readCall(before[1], token === ')');
    if (before[0] === '@' || (before[0] === '.' && before[2] === '@')) this.#readVariable(nameIn(token));
    if (token === '=' && before[0] === ':' && before[2] === '@' && before[3] !== '@')
      found.creates = 'user-variable';
    this.#readArgument(this.#start[0], token);
  }

  /**
   * Notes a SELECT or TABLE that is not the statement's first word, but still sets FOUND_ROWS(). That of a
   * CREATE TABLE IF NOT EXISTS may never run.
   */
  #readQueryBlock(token: string): void {
    const [verb] = this.#start;
    const fillsTable = verb === 'create' && token === 'select' && !this.#start.slice(2, 4).includes('if');
    const copiesRows = verb === 'insert' || verb === 'replace' || fillsTable;
    this.#hasSelect ||= this.#depth === 0 && (verb === 'with' || copiesRows);
  }

  #readCall(token: string, isEmpty: boolean): void {
    const name = nameIn(token);
    if (name === 'get_lock') this.#found.creates ??= 'lock';
    if (name === 'release_lock' || name === 'release_all_locks') this.#found.mayRelease = true;
    if (!isEmpty) return;
    // ROW_COUNT is a keyword, so in quotes it names a stored function. The others work in quotes too.
    if (token === 'row_count') this.#reads('row-count');
    if (name === 'found_rows') this.#reads('found-rows');
    if (name === 'connection_id' || name === 'ps_current_thread_id') this.#found.pin ??= 'connection-id';
  }

  #readVariable(name: string): void {
    const [last, second, , fourth] = this.#before;
    if (name !== '@' && (second === 'set' || second === 'into')) this.#found.creates = 'user-variable';
    if ((last === '@' ? second : fourth) !== '@') return;
    if (name === 'warning_count' || name === 'error_count') this.#reads('warnings');
    if (name === 'pseudo_thread_id') this.#found.pin ??= 'connection-id';
  }

  #readArgument(verb: string | undefined, token: string): void {
    const found = this.#found;
    if (verb === 'get' && token === 'row_count' && this.#before[0] === '=') this.#reads('row-count');
    if (verb === 'prepare' && token.startsWith("'"))
      found.pin ??= traitsOf(token.slice(1), this.#tokenizer.dialect).pin;
    if (verb !== 'set') return;
    found.setsCollation ||= SETS_COLLATION.has(nameIn(token));
    found.namesTrackers ||= nameIn(token).startsWith('session_track_');
    if (found.namesTrackers) found.pin ??= 'system-variable';
  }

  /**
   * Each statement replaces the row count and the warnings, but only some replace FOUND_ROWS(). A CALL may
   * or may not. It counts as one that does not, because a needless refusal is safer than a wrong count.
   */
  #reads(what: Diagnostic): void {
    const found = this.#found;
    const isReplaced = what === 'found-rows' ? found.setsFoundRows : this.#statements > 0;
    if (isReplaced || this.#openBlocks > 0 || found.reads.includes(what)) return;
    found.reads = [...found.reads, what];
    this.readAt[what] = Math.max(this.#at, 0);
  }

  #endStatement(): void {
    const start = this.#start;
    this.#first ??= { start, comments: this.#tokenizer.comments };
    this.#start = [];
    if (start.length === 0) return;
    this.#found.isControl = (this.#statements === 0 || this.#found.isControl) && isControl(start);
    this.#found.setsFoundRows ||= this.#hasSelect;
    noteStatement(this.#found, start);
    // The server parses each statement in the sql_mode that the previous one has left.
    const mode = this.#beforeProgram ? undefined : sqlModeSetBy(start);
    if (mode !== undefined) this.#tokenizer.dialect = { ...this.#tokenizer.dialect, ...quotingIn(mode) };
    // A program's body runs later, and has semicolons of its own. Only within a body can END or UNTIL follow
    // a semicolon, and the last semicolon of a body is always followed by one of them.
    if (this.#defines === 'program') this.#beforeProgram = { ...this.#found };
    if (this.#beforeProgram && (start[0] === 'end' || start[0] === 'until'))
      this.#found = { ...this.#beforeProgram };
    this.#statements += 1;
    this.#hasSelect = false;
    this.#defines = undefined;
  }
}

/** Adds the traits that follow from a statement's first words. */
function noteStatement(found: Findings, [verb = '', second = '', third]: readonly string[]): void {
  found.setsFoundRows ||= SETS_FOUND_ROWS.has(verb) || (verb === 'show' && SHOWN_BY_SELECT.has(second));
  found.hasCallOrExecute ||= verb === 'call' || verb === 'execute';
  found.maySetSavepoint ||= verb === 'savepoint' || found.hasCallOrExecute;
  found.mayRelease ||= MAY_RELEASE.has(verb) || second === 'role';
  if (verb === 'create' && second === 'temporary') found.creates = 'temporary-table';
  if (verb === 'prepare') found.creates = 'prepared-statement';
  if (verb === 'set' && second === 'resource' && third === 'group') found.pin = 'role';
  // GET DIAGNOSTICS always assigns user variables.
  if (verb === 'get') found.pin ??= 'user-variable';
}

export const DEFAULT_DIALECT: Dialect = {
  backslashEscapes: true,
  ansiQuotes: false,
  characterSet: 'utf8mb4',
  version: 80_000,
};

export const traitsOf = (sql: string, dialect: Dialect = DEFAULT_DIALECT): Traits =>
  new QueryReader(dialect).read(sql, true).traits;
