/** The checker: porcupine, a linearizability checker for histories (github.com/anishathalye/porcupine). It is a Go program, so it needs Go. */

import { execFile } from 'node:child_process';
import { goBuild } from '../support/go.ts';
import { requires } from '../support/requires.ts';
import type { Operation } from './history.ts';

/** For `skip`: the reason why nobody can judge here, or false. */
export const noChecker: string | false = requires('go', 'version');

export interface Checker {
  /**
   * The registers whose operations no single order explains: these histories are not linearizable. `drawings`: a folder for a page about each
   * of them, which shows its operations in a browser.
   */
  violated(history: readonly Operation[], drawings?: string): Promise<number[]>;
}

/** Builds the checker. The first time, this downloads porcupine. */
export async function aChecker(): Promise<Checker> {
  const program = await goBuild(new URL('checker', import.meta.url), 'register-checker');
  return {
    violated: (history, drawings) =>
      new Promise((resolve, reject) => {
        const child = execFile(program, drawings ? [drawings] : [], (error, stdout) =>
          error ? reject(error) : resolve(JSON.parse(stdout) as number[]),
        );
        child.stdin?.end(JSON.stringify(history));
      }),
  };
}
