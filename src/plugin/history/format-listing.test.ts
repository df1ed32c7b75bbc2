import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatListing } from './format-listing.ts';

test('the output of `kubectl mysql history` escapes control characters in names, marks ambiguous GTIDs, and reports gaps and truncation', () => {
  const changes = [{ kind: 'ddl', verb: 'DROP TABLE', database: '商', table: 'a\n\x1b[2J\u202e' }] as const;
  const lines = formatListing({
    transactions: [
      { time: '2026-12-17T12:00:00Z', gtid: 'a:2', bytes: 200, changes },
      {
        time: '2026-12-17T11:00:00Z',
        gtid: 'a:1',
        bytes: 2e6,
        changes: [],
        isAmbiguous: true,
        isAbandoned: true,
      },
    ],
    covered: [{ source: 'bucket', from: 'ten', to: 'noon' }],
    gaps: [{ to: 'ten', why: 'it was purged' }],
    notes: ['no member has answered'],
    isTruncated: true,
  });
  assert.deepEqual(lines, [
    'TIME                   GTID   SIZE     SESSION   ROWS   CHANGES',
    '2026-12-17T12:00:00Z   a:2    200 B    -         -      DROP TABLE 商.a\\u000a\\u001b[2J\\u202e',
    '2026-12-17T11:00:00Z   a:1*   2.0 MB   -         -      none (not in the present data)',
    '',
    '* Another transaction may have this GTID too. Restore with --at and a time just before it, not with --before.',
    'Searched the bucket from ten to noon.',
    'Gap until ten: it was purged',
    'Note: no member has answered',
    'The list stops at --limit 2. For older transactions, raise it, or set --until-time 2026-12-17T11:00:01.000000Z',
  ]);
});

test('the output of `kubectl mysql history` shows what an ALTER TABLE does, the direction of each rename, and the name of a trigger or index', () => {
  const shown = (verb: string, ...details: object[]) => {
    const changes = details.map((one) => ({ kind: 'ddl', verb, database: 'a', table: 't', ...one }) as const);
    const transactions = [{ time: 'noon', gtid: 'a:1', bytes: 1, changes }];
    return formatListing({ transactions, covered: [], gaps: [], isTruncated: false })[1]?.replace(
      /.*1 B +- +- +/,
      '',
    );
  };
  const to = (table: string) => ({ renamedTo: { database: 'a', table } });
  assert.equal(
    shown(
      'ALTER TABLE',
      {
        alterations: ['RENAME COLUMN', 'DROP COLUMN', 'RENAME TO'],
        renamedColumns: [{ from: 'x', to: 'y' }],
        ...to('u'),
      },
      { table: 'u' },
    ),
    'ALTER TABLE a.t (RENAME COLUMN x TO y, DROP COLUMN, RENAME TO a.u)',
  );
  assert.equal(
    shown('RENAME TABLE', to('old'), { table: 'old' }, { table: 'new', ...to('t') }),
    'RENAME TABLE a.t TO a.old, RENAME TABLE a.new TO a.t',
  );
  assert.equal(shown('CREATE TRIGGER', { object: 'audit' }), 'CREATE TRIGGER audit ON a.t');
});

test('the output of `kubectl mysql history` shows the session, the rows and the changed columns, and marks an undo', () => {
  const changes = [
    { kind: 'update', database: 'a', table: 't', rows: 60, columns: ['price', '@4'] },
    { kind: 'insert', database: 'a', table: 'log', rows: 2 },
  ] as const;
  const transactions = [{ time: 'noon', gtid: 'a:1', bytes: 1, session: 812, changes, isUndo: true }];
  assert.equal(
    formatListing({ transactions, covered: [], gaps: [], isTruncated: false })[1],
    'noon   a:1    1 B    812       62     undo: update a.t (price, @4), insert a.log',
  );
});
