/**
 * Collects the messages of an import. Each distinct message is listed once, with the line where it first
 * arose and a count.
 */
import { toText } from '../../client/sql-session.ts';

export class ImportMessages {
  readonly #seen = new Map<string, { readonly line: number; count: number }>();

  add(message: string, line: number): void {
    const entry = this.#seen.get(message) ?? { line, count: 0 };
    entry.count += 1;
    this.#seen.set(message, entry);
  }

  lines(upTo = Number.POSITIVE_INFINITY): readonly string[] {
    return [...this.#seen]
      .filter(([, { line }]) => line <= upTo)
      .sort(([, a], [, b]) => a.line - b.line)
      .map(
        ([message, { line, count }]) =>
          `line ${line}: ${toText(message)}${count > 1 ? ` (${count} times)` : ''}`,
      );
  }
}
