/**
 * Checks that code which runs in the MySQL image calls only programs that the official image has. It lacks
 * ps, flock, hostname, cmp and diff, for example.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { scriptKeys } from '../../src/controller/desired/config-map-scripts.ts';
import { readScripts } from '../../src/mysql/load-scripts.ts';
import { withUtf8Locale } from '../../src/plugin/client/force-utf8-locale.ts';
import { commandsIn } from './shell-commands.ts';

/**
 * The allowed programs, according to the packages in repos/mysql/local/8.4.13.md of docker-library/repo-info.
 * gzip is left out, because Oracle's own image may lack it.
 */
const PROGRAMS: readonly string[] = [
  'bash grep',
  'mysqld mysql mysqldump mysql_tzinfo_to_sql',
  'cat cp dd du head ln ls mkdir mkfifo mktemp mv nproc od rm rmdir sort stat sync tail tee timeout',
].flatMap((names) => names.split(' '));

/** Matches the shell variables that hold the names of MySQL's programs. */
const VARIABLE = /^"\$(MYSQLD?|TZINFO_TO_SQL|\{CLIENT_COMMAND\[@\]\})"$/;

const OF_BASH = execFileSync('bash', ['--norc', '-c', 'compgen -bk'], { encoding: 'utf8' }).split('\n');

function unknownIn(...scripts: readonly string[]): readonly string[] {
  const functions = scripts.join('\n').match(/\w+(?=\(\) ?[{(])/g) ?? [];
  const known = new Set([...PROGRAMS, ...OF_BASH, ...functions]);
  return scripts.flatMap(commandsIn).filter((word) => !known.has(word) && !VARIABLE.test(word));
}

const sourceOf = (folder: string): string =>
  globSync(join(import.meta.dirname, '../../src', folder, '**/*.ts'))
    .flatMap((file) => (file.endsWith('.test.ts') ? [] : readFileSync(file, 'utf8')))
    .join('\n');

test('the shell scanner finds a call of an unavailable program in substitutions, case branches, traps and subshells', () => {
  for (const script of [
    'echo "diff $(ps)" | cat',
    'if ! A=1 timeout 5 ps; then :; fi',
    'case $1 in diff|cmp) ;; *) ps ;; esac',
    'f() { read -r a < <(ps); }; f',
    '[[ $(ps) =~ (a|b) ]]',
    "trap 'ps' EXIT",
    "cat <<'SQL'\ndiff\nSQL\n(exec ps)",
  ])
    assert.deepEqual(unknownIn(script), ['ps'], script);
});

test('the pod scripts call only programs that the official MySQL image has', () => {
  assert.deepEqual(unknownIn(...Object.values(scriptKeys(readScripts(), {}, 'members'))), []);
});

test('the agent does not import child_process, so that it runs programs only through the pod scripts', () => {
  assert.ok(!sourceOf('agent').includes('child_process'));
});

test("the kubectl plugin executes only programs that the official MySQL image has in the members' pods", () => {
  const source = sourceOf('plugin');
  const calls = source.matchAll(
    /(?:kubectl\.(?:exec|attached)\([\w.#]+,|this\.#start\()[\s[.]*('?)([\w/-]+)/g,
  );
  const programs = Array.from(calls).flatMap(([, isLiteral, word = '']) => {
    if (isLiteral) return word;
    // Skip `command`, the parameter of the plugin's method #start. The calls of that method are checked
    // instead.
    if (word === 'command') return [];
    // The Job of an undo runs UNDO_PROGRAM in the operator's image, and not in a member's pod.
    if (word === 'UNDO_PROGRAM') return [];
    return new RegExp(`const ${word}\\b.*= \\[\\s*'(.+?)'`).exec(source)?.[1] ?? word;
  });
  assert.ok(programs.includes('mysqldump'));
  assert.deepEqual(unknownIn(...programs), []);
  const wrapper = withUtf8Locale([]);
  assert.deepEqual(unknownIn(wrapper[0] ?? '', wrapper[wrapper.indexOf('-c') + 1] ?? ''), ['"$@"']);
});
