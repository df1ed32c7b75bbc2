/** Builds the Go programs of the tests. The first time, this downloads their modules. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** The versions and sums of go.mod and go.sum count, whatever the machine has set. */
const env = { ...process.env, GOFLAGS: '-mod=readonly', GOWORK: 'off' };

/** Resolves with the program's path. */
export async function goBuild(source: URL, name: string): Promise<string> {
  const program = fileURLToPath(new URL(`../../.cache/${name}`, import.meta.url));
  await promisify(execFile)('go', ['build', '-o', program, '.'], { cwd: source, env });
  return program;
}
