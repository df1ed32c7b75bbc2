import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import project from '../../package.json' with { type: 'json' };
import { HOOKS } from '../scripts.ts';
import { ROOT } from '../support/run-files.ts';

test('npm run help lists each npm script once, with a duration and a description', () => {
  const text = execFileSync(process.execPath, ['test/help.ts'], { cwd: ROOT, encoding: 'utf8' });
  const listed = Array.from(text.matchAll(/^ {2}([\w:]+) {2,}\S.* {2,}[A-Z]\w+ /gm), ([, name]) => name);
  assert.deepEqual([...listed, ...HOOKS].sort(), Object.keys(project.scripts).sort());
});
