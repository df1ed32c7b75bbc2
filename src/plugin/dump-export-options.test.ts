import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowOptionsOf } from './dump-export-options.ts';

test('a condition is read in each spelling of mysqldump', () => {
  for (const words of [['--where=a_b=1'], ['--where', 'a_b=1'], ['-w', 'a_b=1'], ['-wa_b=1']]) {
    const { where, foreign } = rowOptionsOf(words);
    assert.deepEqual([where, foreign], ['a_b=1', []]);
  }
});

test('the last character set counts, in each spelling', () => {
  for (const words of [['--default_character_set=LATIN1'], ['--default-character-set', 'latin1']])
    assert.equal(rowOptionsOf(['--default-character-set=binary', ...words]).charset, 'latin1');
});

test('an option that may change the rows, or the statements around them, is left to mysqldump', () => {
  const foreign = ['--xml', '--skip-disable-keys', '--source-data=2', '--skip-tz-utc', '--no-data=0', '-dt'];
  const known = ['--skip_triggers', '--routines=0', '-t', '--ignore-table', 'a.b', '--replace'];
  assert.deepEqual(rowOptionsOf([...foreign, ...known]).foreign, foreign);
});
