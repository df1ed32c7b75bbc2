/** Lays out the SQL statements of an undo. */

/**
 * A template tag for a statement that is laid out over several lines. It removes the indentation of the
 * source file, and leaves the inserted values as they are.
 */
export function sql(parts: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  const indentation = /^\n */.exec(parts[0] ?? '')?.[0] ?? '\n';
  const raw = parts.map((part) => part.replaceAll(indentation, '\n'));
  return String.raw({ raw }, ...values).trimStart();
}
