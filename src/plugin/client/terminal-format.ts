/** Formats terminal output: colours, aligned tables and ages. */
import { stripVTControlCharacters, styleText } from 'node:util';

export type Paint = (colour: 'red' | 'green' | 'bold', text: string) => string;

/** Returns a function that colours text on a terminal, and leaves it plain otherwise. */
export const paintFor =
  (isTerminal: boolean): Paint =>
  (colour, text) =>
    isTerminal ? styleText(colour, text) : text;

export function table(rows: readonly (readonly string[])[]): string {
  const width = (text: string) => stripVTControlCharacters(text).length;
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => width(row[column] ?? ''))));
  return rows
    .map((row) =>
      row
        .map((cell, column) => cell + ' '.repeat((widths[column] ?? 0) - width(cell)))
        .join('   ')
        .trimEnd(),
    )
    .join('\n');
}

export function age(milliseconds: number): string {
  const seconds = Math.max(0, Math.round(milliseconds / 1_000));
  if (seconds < 120) return `${seconds}s`;
  if (seconds < 7_200) return `${Math.floor(seconds / 60)}m`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3_600)}h` : `${Math.floor(seconds / 86_400)}d`;
}
