import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { passedIn } from './checkpoint.ts';
import { temporaryFolder } from './folder.ts';
import { missing, notApplicable } from './requires.ts';
import { TOOL_IS_MISSING } from './run-files.ts';

test('a resumed test run repeats only the files that failed or lacked a tool', () => {
  using folder = temporaryFolder();
  const at = (name: string) => join(folder.path, name);
  const write = (name: string, rest: string) =>
    writeFileSync(
      at(`${name}.cjs`),
      `require('fs').appendFileSync(__dirname + '/ran', '${name}'); require('node:test')('it', ${rest});`,
    );
  writeFileSync(
    at('main.mjs'),
    `import { conclude, runFiles } from '${import.meta.resolve('./run-files.ts')}';
    process.exitCode = conclude(await runFiles({ files: process.argv.slice(2), concurrency: 1 }));`,
  );
  const sitting = () => {
    writeFileSync(at('ran'), '');
    const env = { TEST_CHECKPOINT: at('checkpoint'), NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE };
    const { status } = spawnSync(process.execPath, ['main.mjs', 'a.cjs', 'b.cjs', 'c.cjs'].map(at), { env });
    return [status, readFileSync(at('ran'), 'utf8')];
  };
  write('a', '() => {}');
  write('b', '() => { throw new Error(); }');
  write('c', JSON.stringify({ skip: missing('a tool') }));
  assert.deepEqual(sitting(), [1, 'abc']);
  write('b', '() => {}');
  assert.deepEqual(sitting(), [TOOL_IS_MISSING, 'bc']);
  // A skipped test fails the run whatever its reason, unless it is marked as not applicable.
  for (const skip of ['some tool is not on the PATH', true]) {
    write('c', JSON.stringify({ skip }));
    assert.deepEqual(sitting(), [TOOL_IS_MISSING, 'c']);
  }
  write('c', JSON.stringify({ skip: notApplicable('this server is too old') }));
  assert.deepEqual(sitting(), [0, 'c']);
  write('c', '() => {}');
  assert.deepEqual(sitting(), [0, 'c']);
  assert.deepEqual(sitting(), [0, '']);
});

test('a half-written last line in the checkpoint file does not count as a passed test', () => {
  using folder = temporaryFolder();
  writeFileSync(join(folder.path, 'checkpoint'), 'write=17\nwrite=1');
  assert.deepEqual(passedIn(join(folder.path, 'checkpoint')), ['write=17']);
});
