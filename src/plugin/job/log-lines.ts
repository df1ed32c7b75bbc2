/** Reads the log of a container in which a Job of the plugin prints lines of JSON. */
import { printable } from '../client/printable.ts';

/** Returns the JSON lines of the log, which also holds what Node.js has written to standard error. */
export const jsonLinesOf = <Line>(log: string): Line[] =>
  log.split('\n').flatMap((line) => {
    try {
      return line.startsWith('{') ? [JSON.parse(line)] : [];
    } catch {
      return [];
    }
  });

/** Describes the end of a program that has not said why it ended. `work` names it, such as "the search". */
export const describeExit = (work: string, exitCode: number, log: string): string =>
  [
    `${work} ended with exit code ${exitCode}. Its log ends with:`,
    ...log.trim().split('\n').slice(-10).map(printable),
  ].join('\n');
