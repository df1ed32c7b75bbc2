/** The judge: porcupine, a linearizability checker for histories (github.com/anishathalye/porcupine). It is a Go program, so it needs Go. */

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { requires } from '../support/requires.ts';
import type { Operation } from './history.ts';

const SOURCE = fileURLToPath(new URL('judge', import.meta.url));
const PROGRAM = fileURLToPath(new URL('../../.cache/register-judge', import.meta.url));
/** The versions and sums of go.mod and go.sum count, whatever the machine has set. */
const env = { ...process.env, GOFLAGS: '-mod=readonly', GOWORK: 'off' };

/** For `skip`: the reason why nobody can judge here, or false. */
export const noJudge: string | false = requires('go', 'version');

export interface Judge {
  /**
   * The registers whose operations no single order explains: these histories are not linearizable. `drawings`: a folder for a page about each
   * of them, which shows its operations in a browser.
   */
  violated(history: readonly Operation[], drawings?: string): Promise<number[]>;
}

/** Builds the judge. The first time, this downloads porcupine. */
export async function aJudge(): Promise<Judge> {
  await promisify(execFile)('go', ['build', '-o', PROGRAM, '.'], { cwd: SOURCE, env });
  return {
    violated: (history, drawings) =>
      new Promise((resolve, reject) => {
        const child = execFile(PROGRAM, drawings ? [drawings] : [], (error, stdout) =>
          error ? reject(error) : resolve(JSON.parse(stdout) as number[]),
        );
        child.stdin?.end(JSON.stringify(history));
      }),
  };
}
