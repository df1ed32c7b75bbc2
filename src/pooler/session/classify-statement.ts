/**
 * Derives from a statement's text the properties (traits) that matter for pooling, such as whether it reads
 * ROW_COUNT(). They can only make the pooler more cautious: a check on the server decides whether a
 * connection may be shared.
 */
import type { PinReason } from '../../api/pooler-report.ts';
import { tokensOf, unquoted } from '../../mysql/sql/lexer.ts';

/** A result of the previous statement that SQL can read: ROW_COUNT(), FOUND_ROWS() or the warnings. */
export type Diagnostic = 'row-count' | 'found-rows' | 'warnings';

export interface Traits {
  /** The diagnostics, such as ROW_COUNT(), that the statement reads from an earlier command. */
  readonly reads: readonly Diagnostic[];
  readonly pin: PinReason | undefined;
  /**
   * True if the statement mentions a session_track_* variable. It may change the trackers, so the client gets
   * their reports unfiltered from then on.
   */
  readonly namesTrackers: boolean;
  /** True if the statement may leave the warnings of an earlier statement in place, as SHOW WARNINGS does. */
  readonly keepsWarnings: boolean;
  readonly calculatesFoundRows: boolean;
  readonly maySetSavepoint: boolean;
  readonly endsTransaction: boolean;
  readonly isSelect: boolean;
  readonly isShowWarnings: boolean;
  /**
   * True for a short control statement, with which a driver sets up its session or cancels a query. It may
   * use the pool's reserved connection.
   */
  readonly isControl: boolean;
  readonly kill: { readonly id: number; readonly isQuery: boolean } | undefined;
}

const LEADING = /^(?:\s+|\/\*(?![!+]).*?\*\/|(?:#|--\s)[^\n]*\n)*/s;
const CALLED = String.raw`[\s\`"]*(?:\(|/\*|--|#)`;
const READS: Readonly<Record<Diagnostic, RegExp>> = {
  'row-count': new RegExp(
    String.raw`(?<![a-z_])(?:row_count${CALLED}|get\s+(?:current\s+)?diagnostics[^;]*row_count)`,
    'i',
  ),
  'found-rows': new RegExp(`(?<![a-z_])found_rows${CALLED}`, 'i'),
  warnings:
    /(?<![a-z_])(?:show\s+(?:count\s*\(\s*\*\s*\)\s*)?(?:warnings|errors)|get\s+(?:current\s+)?diagnostics)|@\s*(?:(?:session|local)\s*\.\s*)?`?(?:warning|error)_count/i,
};
const OWN_ID = new RegExp(
  `(?<![a-z_])(?:(?:connection_id|ps_current_thread_id)${CALLED}|pseudo_thread_id)`,
  'i',
);
const RESOURCE_GROUP = /set\s+resource\s+group/i;
const SAVEPOINT = /(?<![a-z_])(?:savepoint|call|execute)\b/i;
const TRACKERS = /session_track_/i;
/**
 * A fast pre-check for the rare keywords that read an earlier statement's results, such as ROW_COUNT(), or
 * that tie a session to its connection, such as CONNECTION_ID(). A statement without a match need not be
 * tokenised.
 */
const RARE =
  /row_count|found_rows|diagnostics|show\b|(?:warning|error)_count|connection_id[\s`"]*[(/#-]|(?:current|pseudo)_thread_id|resource\s+group|session_track_/i;
/**
 * Matches the definition of a stored program or view. Its body runs later, so the definition itself reads no
 * diagnostics.
 */
const STORES_PROGRAM =
  /^(?:create|alter) (?!table|temporary)(?:\S+ ){0,16}?(?:procedure|function|trigger|event|view) /;
const KILL = /^kill\s+(query\s+|connection\s+)?'?(\d{1,10})'?\s*(?:;\s*)?$/i;

const NONE: readonly Diagnostic[] = [];

/**
 * Returns the properties of an SQL text that matter for pooling. Leave `backslashEscapes` undefined if a
 * backslash may also be the second byte of a character; the text is then parsed both with and without
 * backslash escapes.
 */
export function traitsOf(sql: string, backslashEscapes?: boolean): Traits {
  const start = sql.replace(LEADING, '');
  const statements = RARE.test(sql) ? statementsIn(sql, backslashEscapes) : undefined;
  const code = statements?.flat().join(' ; ');
  const kill = KILL.exec(start);
  return {
    reads: statements ? [...new Set(statements.flatMap(readsOf))] : NONE,
    // With PREPARE, search the string literals too, because one of them is run as SQL.
    pin: code === undefined ? undefined : pinIn(/\bprepare /.test(code) ? sql : code),
    namesTrackers: code !== undefined && TRACKERS.test(code),
    keepsWarnings: code !== undefined && READS.warnings.test(code),
    calculatesFoundRows: code?.includes('sql_calc_found_rows') ?? false,
    maySetSavepoint: SAVEPOINT.test(sql),
    endsTransaction: /^(?:commit|rollback)(?:\s+work)?\s*(?:;\s*)?$/i.test(start),
    isSelect: /^select\b/i.test(start),
    isShowWarnings: /^show\s+warnings\s*(?:;\s*)?$/i.test(start),
    isControl:
      /^(?:kill\s|set\s+(?!transaction\s)[^@\s]|select\s+@@|show\s+(?:variables|collation|warnings))/i.test(
        start,
      ),
    kill: kill ? { id: Number(kill[2]), isQuery: /query/i.test(kill[1] ?? '') } : undefined,
  };
}

/**
 * Updates the properties that matter for pooling with a further chunk of a long, streamed statement. `code`
 * is that chunk without strings or comments.
 */
export function traitsAfterChunk(traits: Traits, code: string): Traits {
  const longer = {
    ...traits,
    maySetSavepoint: traits.maySetSavepoint || SAVEPOINT.test(code),
    endsTransaction: false,
    isShowWarnings: false,
    kill: undefined,
  };
  if (!RARE.test(code)) return longer;
  return {
    ...longer,
    reads: [...new Set([...traits.reads, ...mentioned(code)])],
    pin: traits.pin ?? pinIn(code),
    namesTrackers: traits.namesTrackers || TRACKERS.test(code),
    keepsWarnings: traits.keepsWarnings || READS.warnings.test(code),
  };
}

/**
 * Splits SQL into lower-case statements without string contents and comments. Returns one list, or two if it
 * is unknown whether a backslash escapes.
 */
function statementsIn(sql: string, backslashEscapes: boolean | undefined): string[][] {
  const plain = (token: string): string =>
    token[0] === '`' ? unquoted(token) : /^['"]/.test(token) ? "''" : token;
  return (backslashEscapes === undefined ? [true, false] : [backslashEscapes]).map((hasEscapes) => {
    const code = [...tokensOf(sql, hasEscapes)].map(plain).join(' ').toLowerCase();
    return code.split(' ; ');
  });
}

const mentioned = (code: string): Diagnostic[] =>
  (Object.keys(READS) as Diagnostic[]).filter((one) => READS[one].test(code));

/**
 * Returns the diagnostics that a series of statements reads from an earlier command. Only the first statement
 * can see the earlier row count and warnings, whereas FOUND_ROWS() lasts until the first SELECT.
 */
function readsOf(statements: readonly string[]): Diagnostic[] {
  if (STORES_PROGRAM.test(statements[0] ?? '')) return [];
  const select = statements.findIndex((one) => one.startsWith('select '));
  const beforeSelect = statements.slice(0, select < 0 ? undefined : select + 1);
  const readsFoundRows = beforeSelect.some((one) => READS['found-rows'].test(one));
  return [...mentioned(statements[0] ?? ''), ...(readsFoundRows ? (['found-rows'] as const) : [])];
}

function pinIn(code: string): PinReason | undefined {
  if (OWN_ID.test(code)) return 'connection-id';
  if (RESOURCE_GROUP.test(code)) return 'role';
  return TRACKERS.test(code) ? 'system-variable' : undefined;
}
