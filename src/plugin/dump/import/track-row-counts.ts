/**
 * Finds the statements that depend on ROW_COUNT() or FOUND_ROWS(). The import sends a query of its own after
 * each statement, so these counts are wrong. A script that only prints them does no harm.
 */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import { type MaskedSql, NAME, pattern } from '../parse/search-outside-quotes.ts';
import { programKind } from './rewrite-routine-types-and-engines.ts';

const COUNT = pattern`^[^;]*?[=,(+*<>\s-](ROW_COUNT|FOUND_ROWS)\s*\(\s*\)`;
const VARIABLE = pattern`(?<!@)@(${NAME})`;
const ASSIGNED = pattern`@(${NAME})(?:\s*:?=|(?<=\bINTO\b[^]*))`;

const namesIn = (sql: MaskedSql, variable: RegExp): readonly string[] =>
  sql.matches(variable).map(([, name = '']) => unquoted(name).toLowerCase());

export class RowCounts {
  /** Maps each user variable that may hold a wrong count to the function that returned it. */
  readonly #variables = new Map<string, string>();

  /** Follows a statement, and returns the reasons to refuse it. */
  see(sql: MaskedSql): readonly string[] {
    const source = this.#sourceIn(sql);
    if (!source) return [];
    if (!sql.is(/^\s*(SELECT\b|SET\s*@(?!@))/i))
      return [
        `${source}() would be wrong, because import runs its own statements in between: move the statements into a procedure, or run the script with kubectl mysql connect`,
      ];
    for (const name of namesIn(sql, ASSIGNED)) this.#variables.set(name, source);
    return [];
  }

  /** Returns the function whose count the statement uses, directly or through a variable. */
  #sourceIn(sql: MaskedSql): string | undefined {
    const mayCall = /ROW_COUNT\s*\(|FOUND_ROWS\s*\(/i.test(sql.text) && !programKind(sql);
    const called = mayCall ? sql.match(COUNT)[1] : undefined;
    if (called || this.#variables.size === 0) return called;
    return namesIn(sql, VARIABLE)
      .map((name) => this.#variables.get(name))
      .find(Boolean);
  }
}
