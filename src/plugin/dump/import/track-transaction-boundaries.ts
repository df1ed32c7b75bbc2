/**
 * Follows where the transactions of a dump begin and end, by the section "Statements That Cause an Implicit
 * Commit" of MySQL's manual.
 */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import type { Statement } from '../parse/classify-statements.ts';
import { type MaskedSql, pattern } from '../parse/search-outside-quotes.ts';
import { programKind } from './rewrite-routine-types-and-engines.ts';

/**
 * What a statement does to the current transaction. `work` reads or writes in it. `unknown` may do anything,
 * as CALL can.
 */
export type Effect =
  'none' | 'work' | 'commit' | 'rollback' | 'savepoint' | 'release' | 'partial rollback' | 'unknown';

const BEGIN = pattern`^\s*(?:BEGIN|START TRANSACTION|XA (?:START|BEGIN)|(?:COMMIT|ROLLBACK)(?: WORK)? AND CHAIN)\b`;
/** The first match wins. */
const EFFECTS: readonly (readonly [Effect, RegExp])[] = [
  ['partial rollback', pattern`^\s*ROLLBACK(?: WORK)? TO\b`],
  ['rollback', pattern`^\s*(?:XA )?ROLLBACK\b`],
  ['savepoint', pattern`^\s*SAVEPOINT\b`],
  ['release', pattern`^\s*RELEASE SAVEPOINT\b`],
  ['none', pattern`^\s*(?:$|(?:USE|SHOW|(?:DROP |DEALLOCATE )?PREPARE)\b)`],
  ['work', pattern`^\s*(?:UPDATE|DELETE|SELECT|WITH|DO|LOAD (?:DATA|XML)|(?:CREATE|DROP) TEMPORARY)\b`],
  [
    'commit',
    pattern`^\s*(?:(?:XA )?COMMIT|BEGIN|START TRANSACTION|CREATE|ALTER|DROP|RENAME|TRUNCATE|LOCK TABLES?|GRANT|REVOKE|ANALYZE|CHECK|OPTIMIZE|REPAIR|FLUSH)\b`,
  ],
];
const ASSIGNMENT = pattern`^\s*(?:(?:SESSION|LOCAL) |@@(?:SESSION\.|LOCAL\.)?)?(\S+?)\s*:?=\s*(\S+)\s*$`;

export class TransactionBoundaries {
  /** The value of `autocommit`, and of the literals and user variables that it may be set to. */
  readonly #values = new Map<string, boolean | undefined>([
    ...['1', 'on', 'true'].map((name) => [name, true] as const),
    ...['0', 'off', 'false'].map((name) => [name, false] as const),
  ]);
  #hasBegun = false;
  #hasLocks = false;

  constructor(autocommit: boolean) {
    this.#values.set('autocommit', autocommit).set('default', autocommit);
  }

  /**
   * The statement that commits the work so far and leaves the session in a transaction, or undefined if each
   * statement commits itself. AND CHAIN would release table locks, but there are none after a BEGIN.
   */
  get commit(): string | undefined {
    if (this.#hasBegun) return 'COMMIT AND CHAIN';
    return this.#values.get('autocommit') ? undefined : 'COMMIT';
  }

  /** False if `autocommit` was set to a value that only the server knows. */
  get isCertain(): boolean {
    return this.#values.get('autocommit') !== undefined;
  }

  /** Follows a statement other than a plain INSERT. */
  see(statement: Statement): Effect {
    const { sql } = statement;
    const effect = this.#effectOf(statement);
    if (effect === 'commit' || effect === 'rollback') this.#hasBegun = false;
    if (sql.is(BEGIN)) this.#hasBegun = true;
    if (this.#hasBegun || sql.is(/^\s*(UN)?LOCK\s+TABLE/i)) this.#hasLocks = sql.is(/^\s*LOCK\s+TABLE/i);
    return effect;
  }

  #effectOf({ kind, sql }: Statement): Effect {
    // With a custom DELIMITER, the text may hold several statements.
    if (sql.is(/;\s*\S/) && !programKind(sql)) return 'unknown';
    if (kind === 'rows') return 'work';
    if (kind === 'set') return this.#set(sql);
    if (sql.is(/^\s*UNLOCK\s+TABLE/i)) return this.#hasLocks ? 'commit' : 'none';
    return EFFECTS.find(([, start]) => sql.is(start))?.[0] ?? 'unknown';
  }

  #set(sql: MaskedSql): Effect {
    const before = this.#values.get('autocommit');
    for (const item of sql.list(sql.mask.search(/SET/i) + 3).items) {
      const [, name = '', value = ''] = item.match(ASSIGNMENT).map((text) => unquoted(text).toLowerCase());
      const known = this.#values.get(value.replace(/^@@(session\.)?/, ''));
      if (name === 'autocommit' || value.endsWith('autocommit') || this.#values.has(name))
        this.#values.set(name, known);
      else if (item.is(/^[^=]*\bautocommit\s*:?=/i)) this.#values.delete('autocommit');
    }
    if (!before && this.#values.get('autocommit')) return before === false ? 'commit' : 'unknown';
    return sql.is(/\(/) ? 'work' : 'none';
  }
}
