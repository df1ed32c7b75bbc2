/** The command lines of package.json: each has a --help, and takes no option that it does not know. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import manifest from '../../package.json' with { type: 'json' };

/** What node runs itself; the others are chains of these, or have the command line of somebody else's program. */
const COMMANDS = Object.entries(manifest.scripts).filter(([, script]) => /^node [\w/-]+\.ts\b/.test(script));

describe('the command', () => {
  for (const [name, script] of COMMANDS) {
    const command = `npm ${name === 'start' ? '' : 'run '}${name}`;
    const run = (...options: readonly string[]) =>
      spawnSync(process.execPath, [...script.split(' ').slice(1), ...options], {
        cwd: fileURLToPath(new URL('../..', import.meta.url)),
        encoding: 'utf8',
      });

    test(`${command} names itself in the first line of its help`, () => {
      const { status, stdout } = run('--help');
      assert.equal(status, 0);
      // the resync also runs where there is no npm
      const itself = name === 'resync' ? 'The resync of mysql-operator' : command;
      assert.ok(stdout.startsWith(itself), stdout);
    });

    test(`${command} does nothing for an option that it does not know`, () => {
      const { status, stdout, stderr } = run('--chek');
      assert.match(stderr, /^Unknown option '--chek' \(--help lists what there is\)\n$/);
      assert.deepEqual({ status, stdout }, { status: 2, stdout: '' });
    });
  }
});

describe('before anything is touched', () => {
  for (const [options, mistake] of [
    [['--suite', 'upgrade', '--from', 'nonsense'], /^--from nonsense: .+\n$/],
    [['--suite', 'nonsense'], /^--suite is one of .+\n$/],
    [['--suite', 'mysql', '--only', 'nonsense'], /^--only: there are no tests called nonsense\n$/],
    [['--only', '-x'], /^Option '--only' argument is ambiguous \(--help lists what there is\)\n$/],
    [['--retries', 'many'], /^--retries must be a whole number from 0, not "many"\n$/],
  ] as const)
    test(`test:cluster refuses ${options.join(' ')}`, () => {
      const cwd = fileURLToPath(new URL('../..', import.meta.url));
      const { status, stdout, stderr } = spawnSync(process.execPath, ['test/e2e/run.ts', ...options], {
        cwd,
        encoding: 'utf8',
        env: {
          PATH: process.env.PATH,
          NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
          KUBECONFIG: '/nowhere',
        },
      });
      assert.match(stderr, mistake);
      assert.deepEqual({ status, stdout }, { status: 2, stdout: '' });
    });
});
