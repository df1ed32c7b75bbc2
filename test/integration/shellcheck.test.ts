import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { requires } from '../support/requires.ts';

const FOLDER = join(import.meta.dirname, '../../src/mysql/scripts');
const PATHS = globSync('**/*.sh', { cwd: FOLDER });
const textOf = (path: string) => readFileSync(join(FOLDER, path), 'utf8');

test('shellcheck finds nothing in the scripts', { skip: requires('shellcheck', '--version') }, () => {
  // each program together with the files that it sources, so that a variable which nobody sets is found
  const programs = PATHS.filter((path) => textOf(path).startsWith('#!'));
  const options = ['--severity=warning', '--external-sources', '--check-sourced', '--format=gcc'];
  const { stdout, status } = spawnSync('shellcheck', [...options, ...programs], {
    cwd: FOLDER,
    encoding: 'utf8',
  });
  assert.deepEqual({ stdout, status }, { stdout: '', status: 0 });
});
