/** What an import tells the user besides its result: each message once, with its first line and a count. */
import { toText } from '../../client/sql-session.ts';

export class Notes {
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
