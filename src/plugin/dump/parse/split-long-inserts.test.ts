import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MaskedSql } from './search-outside-quotes.ts';
import { longValueBytes, splitLongInsert } from './split-long-inserts.ts';

const HEAD = 'INSERT IGNORE INTO `a VALUES (` (`b)`, c) VALUES\n';

test('an INSERT is split between its rows, whatever their strings hold', () => {
  const rows = ["(1,'),(')", "(-2.5e3,_binary '\\'),(''\\\\')", '(NULL,"\'),(")', "(0x29,x'28')"];
  assert.deepEqual(
    splitLongInsert(new MaskedSql(HEAD + rows.join(' ,\n')), 1),
    rows.map((row) => HEAD + row),
  );
  assert.deepEqual(splitLongInsert(new MaskedSql(`${HEAD}(1),(2),(3)`), 7), [`${HEAD}(1),(2)`, `${HEAD}(3)`]);
  assert.deepEqual(splitLongInsert(new MaskedSql(`${HEAD}('\\'),('')`, false), 1), [
    `${HEAD}('\\')`,
    `${HEAD}('')`,
  ]);
});

test('an INSERT with more than plain values stays whole', () => {
  for (const rest of [
    ' ON DUPLICATE KEY UPDATE c = 1',
    ',(NOW())',
    ',(3 /* ),( */)',
    ',',
    ",('3",
    '; DO 1',
  ]) {
    const text = `${HEAD}(1),(2)${rest}`;
    assert.deepEqual(splitLongInsert(new MaskedSql(text), 1), [text]);
  }
});

test('a long value counts as it is stored, and not as it is written', () => {
  const kilobytes = (value: string) =>
    Math.round(longValueBytes(new MaskedSql(`${HEAD}(1,${value})`)) / 1_000);
  const hex = 'ab'.repeat(3_000);
  assert.deepEqual(
    [`'${hex}'`, `0x${hex}`, `X'${hex}'`, `'${"a\\0''".repeat(1_000)}'`, `SHA1('${hex}')`].map(kilobytes),
    [6, 3, 3, 3, 0],
  );
});
