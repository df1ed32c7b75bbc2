/** Markdown helpers for the generated reference pages. */

/** Returns the lines of a Markdown table. */
export function table(columns: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(columns), `|${columns.map(() => '---|').join('')}`, ...rows.map(line)];
}

/** Capitalises the first letter, so that a phrase from the code can fill a table cell. */
export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
