/** A table of a page for users. */
export function table(columns: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(columns), `|${columns.map(() => '---|').join('')}`, ...rows.map(line)];
}

/** A sentence of the code that stands alone on the page: `the bucket is full` → `The bucket is full`. */
export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
