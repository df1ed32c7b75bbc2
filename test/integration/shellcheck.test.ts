/** All of shellcheck's default checks. A file that is sourced is checked through each program that sources it. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { requires } from '../support/requires.ts';

const FOLDER = join(import.meta.dirname, '../../src/mysql/scripts');
const TEXTS = new Map(
  globSync('*/*.sh', { cwd: FOLDER }).map((path) => [path, readFileSync(join(FOLDER, path), 'utf8')]),
);
const PROGRAMS = [...TEXTS].flatMap(([path, text]) => (text.startsWith('#!') ? path : []));
const UNUSED_VARIABLE = '[SC2034]';

/** The file names of a script and of all that it sources. */
function filesOf(name: string): string[] {
  const text = [...TEXTS].find(([path]) => basename(path) === name)?.[1] ?? assert.fail(`${name} is missing`);
  return [
    name,
    ...[...text.matchAll(/(?:^| )\. "\$.*\/(.*\.sh)"/gm)].flatMap(([, sourced = '']) => filesOf(sourced)),
  ];
}
const callersOf = (name: string) => PROGRAMS.filter((path) => filesOf(basename(path)).includes(name));

function findingsIn(program: string): string[] {
  const options = ['--external-sources', '--check-sourced', '--source-path=lib:member:job', '--format=gcc'];
  const { stdout, stderr, status } = spawnSync('shellcheck', [...options, program], {
    cwd: FOLDER,
    encoding: 'utf8',
  });
  assert.equal(status, stdout ? 1 : 0, stderr);
  return [...new Set(stdout.match(/[\w-]+\.sh:\d+:.*/g))];
}

test('each script is a program, or a program sources it', () => {
  assert.deepEqual(
    [...TEXTS.keys()].filter((path) => callersOf(basename(path)).length === 0),
    [],
  );
});

test('shellcheck finds nothing in the scripts', { skip: requires('shellcheck', '--version') }, () => {
  const findings = PROGRAMS.flatMap(findingsIn);
  // a variable of a shared file is unused only if none of its callers uses it
  const holds = (finding: string) =>
    !finding.endsWith(UNUSED_VARIABLE) ||
    findings.filter((other) => other === finding).length === callersOf(finding.split(':')[0] ?? '').length;
  assert.deepEqual([...new Set(findings)].filter(holds), []);
});
