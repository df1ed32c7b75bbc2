/** Reads test/levels.md, the table that says which test runs when, and records durations in it. */
import { readFileSync, writeFileSync } from 'node:fs';

const TABLE = new URL('../levels.md', import.meta.url);
const LEVELS = ['core', 'change', 'full'] as const;

/** A row of the table. Its page describes the columns. */
export interface Row {
  /** A test file, or an npm script with its arguments. */
  readonly test: string;
  readonly level: (typeof LEVELS)[number];
  readonly versions: readonly string[];
  readonly seconds: number | undefined;
  readonly selectedBy: readonly string[];
  /** The parts of titles that select the tests of a short form. Without any, all tests of the file run. */
  readonly titles: readonly string[];
  /** The environment variables that make the tests of a short form shorter. */
  readonly variables: Readonly<Record<string, string>>;
  readonly from: string | undefined;
  readonly isUntimed: boolean;
}

const wordsIn = (text: string): string[] => text.match(/\S+/g) ?? [];
const cellsOf = (line: string): string[] =>
  line
    .split('|')
    .slice(1, -1)
    .map((cell) => cell.trim());

/** Returns the lines of all tables on the page whose first column has this heading. */
const linesUnder = (heading: string, page: string): string[] =>
  page
    .split(/\r?\n\r?\n/)
    .filter((block) => block.startsWith(`| ${heading} |`))
    .flatMap((block) => block.trim().split(/\r?\n/).slice(2));

/** Parses a line of the table. Throws if it has a cell too few, or one that the page does not describe. */
export function parseRow(line: string): Row {
  const cells = cellsOf(line);
  const [test = '', levelCell, versions = '', seconds = '', selectedBy = '', options = ''] = cells;
  const level = LEVELS.find((one) => one === levelCell);
  const refuse = (why: string) => new Error(`test/levels.md: ${why}, in the row\n${line}`);
  if (cells.length !== 6) throw refuse('a row needs six cells');
  if (!level) throw refuse(`the level is ${LEVELS.join(', ')}, not "${levelCell}"`);
  if (!/^(\d+\.\d+ *)*$/.test(versions)) throw refuse('MySQL takes series such as 8.4, with spaces between');
  if (!/^\d*$/.test(seconds)) throw refuse('the seconds are a whole number');
  if (!/^(("[^"]+"|[A-Z_]+=\S+|from \w+|untimed)( +|$))*$/.test(options))
    throw refuse('an option is a "title", NAME=VALUE, from COMMIT, or untimed');
  const unquoted = options.replace(/"[^"]+"/g, '');
  return {
    test,
    level,
    versions: wordsIn(versions),
    seconds: seconds === '' ? undefined : Number(seconds),
    selectedBy: wordsIn(selectedBy),
    titles: Array.from(options.matchAll(/"([^"]+)"/g), ([, title = '']) => title),
    variables: Object.fromEntries(
      Array.from(unquoted.matchAll(/([A-Z_]+)=(\S+)/g), (found) => found.slice(1)),
    ),
    from: /from (\w+)/.exec(unquoted)?.[1],
    isUntimed: unquoted.includes('untimed'),
  };
}

const PAGE = readFileSync(TABLE, 'utf8');
export const ROWS: readonly Row[] = linesUnder('Test', PAGE).map(parseRow);

/** The product's files and folders for which the page gives a reason to select no test on real servers. */
export const EXCUSED_PATHS: readonly string[] = linesUnder('Folder', PAGE)
  .map(cellsOf)
  .flatMap(([paths = '', why]) => (why ? wordsIn(paths) : []));

export const isFile = ({ test }: Row): boolean => test.endsWith('.test.ts');
export const isShortForm = ({ titles, variables }: Row): boolean =>
  titles.length + Object.keys(variables).length > 0;

/** Returns the row of a file's short form or of the whole file, or undefined if the table has none. */
export const rowOf = (file: string, isShort: boolean): Row | undefined =>
  ROWS.find((row) => row.test === file && !row.from && isShortForm(row) === isShort);

/** Removes the short form of each file that these rows also run as a whole. */
export const withoutRepeats = (rows: readonly Row[]): readonly Row[] =>
  rows.filter((row) => !isShortForm(row) || !rows.some((other) => other === rowOf(row.test, false)));

export interface Duration {
  readonly file: string;
  /** True if a short form of the file has run. */
  readonly isShort: boolean;
  readonly seconds: number;
}

/** Returns the page with the first duration of each file in that file's row. */
export function withDurations(page: string, durations: readonly Duration[]): string {
  const lines = new Set(linesUnder('Test', page));
  return page.replace(/^\|.*$/gm, (line) => {
    const row = lines.has(line) ? parseRow(line) : undefined;
    if (!row || row.from) return line;
    // A cluster selects even the tests of a whole file by their titles.
    const hasBothForms = rowOf(row.test, true) !== undefined;
    const found = durations.find(
      ({ file, isShort }) => file === row.test && (!hasBothForms || isShort === isShortForm(row)),
    );
    return found ? line.split('|').with(4, ` ${found.seconds} `).join('|') : line;
  });
}

export function recordDurations(durations: readonly Duration[]): void {
  writeFileSync(TABLE, withDurations(readFileSync(TABLE, 'utf8'), durations));
}
