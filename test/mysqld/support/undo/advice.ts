/** Carries out what the result of an undo tells the user to do, as far as that concerns one database. */
import assert from 'node:assert/strict';
import type { UndoResult } from '../../../../src/api/undo.ts';

export const statementsFor = ({ statements }: UndoResult, database: string): string[] =>
  statements.filter((statement) => statement.includes(`\`${database}\``));

export const notesFor = ({ notes }: UndoResult, database: string): string[] =>
  notes.filter((note) => note.includes(`${database}.`));

/** Splits a line that the undo has printed into its statements, which need one session. */
export const statementsIn = (line: string): string[] =>
  line.split(/(?<=;) (?=ALTER TABLE|SET sql_mode|GRANT)/);

/**
 * Runs the statements, and then follows each note that names one. A column without a value gets 0. The rows
 * that keep a constraint from being added are left to `correct`.
 */
export async function followAdvice(
  result: UndoResult,
  database: string,
  run: (...statements: string[]) => Promise<unknown[]>,
  correct: readonly string[] = [],
): Promise<void> {
  for (const statement of statementsFor(result, database)) await run(...statementsIn(statement));
  const notes = notesFor(result, database);
  for (const note of notes) {
    const [, count, query] = /(\d+) rows? of .*(?:this query|lists them): (SELECT [^;]*);/.exec(note) ?? [];
    if (query) assert.equal((await run(query)).length, Number(count), note);
  }
  for (const statement of correct) await run(statement);
  for (const note of notes) {
    const [, table, column, count] = /^(\S+)\.(\w+) has no value in (\d+) row/.exec(note) ?? [];
    if (table) {
      assert.equal((await run(`SELECT 1 FROM ${table} WHERE ${column} IS NULL`)).length, Number(count), note);
      await run(`UPDATE ${table} SET ${column} = 0 WHERE ${column} IS NULL`);
    }
    const [, statement] = /[Tt]hen run: (.*)$/.exec(note) ?? [];
    if (statement) await run(...statementsIn(statement));
  }
}
