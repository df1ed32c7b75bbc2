/** Recognises kinds of statement by their first tokens, as `tokenize-query.ts` produces them. */

export interface ShowWarnings {
  /** True for SHOW ERRORS. */
  readonly onlyErrors: boolean;
  readonly offset: number;
  readonly limit: number;
}

export interface KnownStatement {
  readonly kill?: { readonly id: number; readonly isQuery: boolean };
  readonly showWarnings?: ShowWarnings;
  readonly endsTransaction?: true;
}

const KNOWN_VERBS: readonly string[] = ['kill', 'show', 'commit', 'rollback'];
const KILL = /^kill (query |connection )?'?(\d{1,10})$/;
const SHOW_WARNINGS = /^show (warnings|errors)(?: limit (\d{1,19})(?: (,|offset) (\d{1,19}))?)?$/;

/** Recognises the statements that the pooler acts on itself, given all their tokens. */
export function knownStatement(tokens: readonly string[]): KnownStatement | undefined {
  if (!KNOWN_VERBS.includes(tokens[0] ?? '')) return undefined;
  const form = tokens.join(' ');
  if (/^(?:commit|rollback)(?: work)?$/.test(form)) return { endsTransaction: true };
  const [, scope, id] = KILL.exec(form) ?? [];
  if (id) return { kill: { id: Number(id), isQuery: scope === 'query ' } };
  const [, shown, one = Number.POSITIVE_INFINITY, separator, other = 0] = SHOW_WARNINGS.exec(form) ?? [];
  if (!shown) return undefined;
  const [offset, limit] = separator === ',' ? [one, other] : [other, one];
  return { showWarnings: { onlyErrors: shown === 'errors', offset: Number(offset), limit: Number(limit) } };
}

const SET_SQL_MODE = /^set (?:@ @ )?(?:(?:session|local) (?:\. )?)?`?sql_mode (?:: )?= '([\w,]*)$/;

/** Returns the new sql_mode if the whole statement sets that of the session to a string literal. */
export const sqlModeSetBy = (tokens: readonly string[]): string | undefined =>
  tokens[0] === 'set' ? SET_SQL_MODE.exec(tokens.join(' '))?.[1]?.toUpperCase() : undefined;

/** True for a statement with which a driver sets up its session or cancels a query. */
export function isControl([verb, second = '', third]: readonly string[]): boolean {
  if (verb === 'set') return second !== 'transaction' && second !== '@';
  if (verb === 'select') return second === '@' && third === '@';
  return verb === 'kill' || (verb === 'show' && ['variables', 'collation', 'warnings'].includes(second));
}

const PROGRAMS: readonly string[] = ['procedure', 'function', 'trigger', 'event'];
/** The tokens that can stand before the kind of object, apart from an algorithm and a definer's account. */
const OPTIONS: readonly string[] =
  'create alter or replace algorithm definer sql security invoker = @ . ( )'.split(' ');

/**
 * Returns what a CREATE or ALTER statement defines, if the last of its tokens so far says it. The SQL in a
 * stored program or a view does not run when it is defined.
 */
export function objectDefinedBy(tokens: readonly string[]): 'program' | 'view' | 'other' | undefined {
  const last = tokens.at(-1) ?? '';
  if (OPTIONS.includes(last) || ['=', '@', '.'].includes(tokens.at(-2) ?? '')) return undefined;
  return PROGRAMS.includes(last) ? 'program' : last === 'view' ? 'view' : 'other';
}
