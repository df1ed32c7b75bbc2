import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MaskedSql } from '../../plugin/dump/parse/search-outside-quotes.ts';
import { Splitter } from '../../plugin/dump/parse/split-statements.ts';
import { endOfQuoted, QUOTED_NAME, QUOTED_TEXT, tokensOf, unquoted } from './lexer.ts';
import { quoteName, quoteText } from './quote.ts';

const HARD = '\'"`;\n-- /* # \\';
/** Quoted texts, each of which must be read as a single token. */
const CASES: readonly (readonly [quoted: string, backslashEscapes: boolean])[] = [
  ["''", true],
  ["'a'';'''", true],
  [String.raw`'a\';'`, true],
  [String.raw`'a\\'`, true],
  [String.raw`'\\\''''`, true],
  [String.raw`"a\";"""`, true],
  ["'a\\\n'", true],
  ['`a\\`', true],
  ["'a\\'", false],
  ['"a\\"";"', false],
  [quoteText(HARD), true],
  [quoteName(HARD), true],
];

for (const [quoted, backslashEscapes] of CASES)
  test(`all readers of SQL agree where ${JSON.stringify(quoted)} ends`, () => {
    const text = `${quoted} x`;
    assert.deepEqual([...tokensOf(text, backslashEscapes)], [quoted, 'x']);
    assert.equal(endOfQuoted(text, 1, text.charAt(0), backslashEscapes), quoted.length);
    assert.match(new MaskedSql(text, backslashEscapes).mask, /^(.)_*\1 x$/);
    assert.ok(new MaskedSql(text, backslashEscapes).isPlainFrom(0));
    assert.ok(!new MaskedSql(`${text};`, backslashEscapes).isPlainFrom(0));
    const pieces = Object.assign(new Splitter(), { backslashEscapes }).push(Buffer.from(`${text};y;\n`));
    assert.deepEqual(
      Array.from(pieces, (piece) => piece.text),
      [text, 'y'],
    );
    if (backslashEscapes && !text.startsWith('"'))
      assert.equal(new RegExp(`${QUOTED_TEXT}|${QUOTED_NAME}`).exec(text)?.[0], quoted);
  });

test('an open quote reaches to the end', () => {
  assert.deepEqual([...tokensOf("a 'b\\' c")], ['a', "'b\\' c"]);
  assert.equal(endOfQuoted("'b\\' c", 1, "'", true), -1);
});

test('comments are no tokens, but what a versioned one holds is', () => {
  assert.equal([...tokensOf("a /* ' */ b # '\nc -- '\nd --\ne--f /*!80000 g */")].join(''), 'abcde--fg');
});

test('a quoted name comes back as it was', () => assert.equal(unquoted(quoteName(HARD)), HARD));
