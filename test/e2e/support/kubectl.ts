/** kubectl as a user has it, on the cluster that KUBECONFIG names. */
import { execFile, spawn } from 'node:child_process';
import { type Defined, eventually } from '../../support/eventually.ts';
import { isUnknownName } from '../../support/programming-error.ts';

/** kubectl failed. The message has its standard error. */
export class KubectlFailed extends Error {
  override readonly name = 'KubectlFailed';
}

/** Milliseconds. Commands such as `kubectl wait` have deadlines of their own. */
const DEADLINE = 300_000;

/** Standard output. Throws KubectlFailed. */
export const kubectl = (...args: readonly string[]): Promise<string> => run(args, undefined);

/** The same with `input` as its standard input (`-f -`). */
export const kubectlWith = (input: string, ...args: readonly string[]): Promise<string> => run(args, input);

function run(args: readonly string[], input: string | undefined): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(
      'kubectl',
      args,
      { timeout: DEADLINE, maxBuffer: 1 << 28 },
      (error, stdout, stderr) => {
        if (error) reject(new KubectlFailed(`kubectl ${args.join(' ')}: ${stderr.trim() || error.message}`));
        else resolve(stdout);
      },
    );
    child.stdin?.end(input);
  });
}

/** Lines of a kubectl that goes on until it is stopped (`get --watch`, `logs -f`). */
export function kubectlLines(args: readonly string[], onLine: (line: string) => void) {
  const child = spawn('kubectl', args, { stdio: ['ignore', 'pipe', 'ignore'] });
  let rest = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) onLine(line);
  });
  const ended = new Promise<void>((resolve) => {
    child.once('close', () => resolve());
    child.once('error', () => resolve());
  });
  return { ended, stop: () => void child.kill() };
}

/** Calls `eventually` with the options that suit a check which runs kubectl. */
export const pollCluster = <T extends Defined>(
  what: string,
  seconds: number,
  check: () => Promise<T | false | undefined>,
): Promise<T> =>
  eventually(what, seconds, check, {
    // Each kubectl costs a tenth of a second of CPU, which the nodes may share.
    pauseMs: (elapsedMs) => (elapsedMs < 5_000 ? 500 : 1_000),
    // The output of kubectl is untyped, and checks read fields such as `status.nodes` before they exist.
    isFatal: isUnknownName,
  });
