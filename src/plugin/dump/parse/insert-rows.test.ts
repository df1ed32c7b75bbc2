import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../../../../test/support/property.ts';
import { DumpReader } from './classify-statements.ts';
import { headOf, rowsOf } from './insert-rows.ts';
import { MaskedSql } from './search-outside-quotes.ts';

const HEAD = 'INSERT IGNORE INTO `a VALUES (` (`B)`, c) VALUES\n';
const ROWS = [
  "(1,'),(')",
  "(-2.5e3,_binary '\\'),(''\\\\')",
  '(NULL,"\'),(;\n\\,")',
  "(0x29,x'28')",
  "(3 /* ),(' */, POINT(1,2))",
];

const rowsIn = (sql: MaskedSql): string[] =>
  [...rowsOf(sql, headOf(sql) ?? assert.fail(sql.text))].map(({ from, end }) => sql.text.slice(from, end));

test('the dump parser finds the rows of an INSERT, whatever their strings and comments contain', () => {
  const sql = new MaskedSql(HEAD + ROWS.join(' ,\n'));
  assert.deepEqual(headOf(sql), { text: HEAD, columns: ['b)', 'c'] });
  assert.deepEqual(rowsIn(sql), ROWS);
  assert.deepEqual(rowsIn(new MaskedSql(`${HEAD}('\\'),('')`, false)), ["('\\')", "('')"]);
});

test("the dump parser does not mistake the function VALUES() for the start of an INSERT's rows", () =>
  assert.equal(headOf(new MaskedSql('INSERT t SET a = 1 ON DUPLICATE KEY UPDATE a = VALUES(a)')), undefined));

test('the dump reader splits a long INSERT into short parts with the same rows and line numbers, however the input is chunked', () => {
  const gaps = fc.constantFrom('', '\r\n', " -- a,'b,(9),;\n", '/* ,(9), */', '#,"\n');
  const rows = fc.array(fc.tuple(fc.constantFrom(...ROWS), gaps), { minLength: 80, maxLength: 120 });
  return fc.assert(
    fc.property(rows, fc.integer({ min: 1, max: 60 }), async (all, size) => {
      const insert = HEAD + all.map(([row, gap]) => gap + row).join();
      const dump = `-- ${"it's, ".repeat(60)}\nDO 1,2; ${insert};DO 3;`;
      const chunks = (dump.match(new RegExp(`.{1,${size}}`, 'gs')) ?? []).map((text) => Buffer.from(text));
      const read = await Array.fromAsync(new DumpReader('shop', 100).statements(chunks));
      const parts = read.slice(1, -1);
      assert.deepEqual(
        parts.flatMap(({ sql }) => rowsIn(sql)),
        all.map(([row]) => row),
      );
      assert.match(parts.map(({ part }) => part).join(), /^first(,middle)+,last$/);
      assert.ok(parts.every(({ sql, line, number }) => sql.text.length < 700 && line === 2 && number === 2));
      assert.deepEqual([read.at(-1)?.number, read.at(-1)?.line], [3, dump.split('\n').length]);
    }),
  );
});
