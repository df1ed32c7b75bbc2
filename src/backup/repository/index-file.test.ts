import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aPiece } from '../../../test/support/log-piece.ts';
import { formatIndex, type Piece, parseIndex } from './index-file.ts';

const PIECE = aPiece({
  end: { gtid: '3e11fa47-71ca-11e1-9e33-c80aa9429562:5', committedAt: '2026-12-18T05:21:59.000001Z' },
  encryption: { key: '0123456789abcdef' },
});
const { name } = PIECE;

test('an index is read as it was written', () => {
  for (const piece of [PIECE, aPiece({ added: '' })])
    assert.deepEqual(parseIndex(name, formatIndex(piece)), piece);
});

test('a damaged index is an error that names the field', () => {
  const wrong: Readonly<Partial<Record<keyof Piece, unknown>>> = {
    format: 0,
    cluster: '',
    history: '../backups',
    server: undefined,
    before: '1-5',
    added: null,
    first: '2026-12-18',
    last: '2026-12-18T05:21:59',
    end: { gtid: '3e11fa47-71ca-11e1-9e33-c80aa9429562:5' },
    since: 'yesterday',
    rawBytes: -1,
    bytes: '1',
    sha256: 'abc',
    encryption: 'key',
  };
  for (const [field, value] of Object.entries(wrong))
    assert.throws(
      () => parseIndex(name, JSON.stringify({ ...PIECE, [field]: value })),
      new RegExp(`^Permanent: the index of binlog segment ${name} is damaged: its field "${field}"`),
    );
  assert.throws(() => parseIndex('another', formatIndex(PIECE)), /belongs to another binlog segment/);
});
