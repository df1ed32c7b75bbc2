import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import type { Change, HistoryEntry } from '../../api/history.ts';
import type { Mysql } from '../../api/mysql.ts';
import { Kubectl } from '../client/kubectl.ts';
import { suggestUndo } from './suggest-undo.ts';

const GTID = '3e11fa47-71ca-11e1-9e33-c80aa9429562:23';
const backup = { store: { bucket: 'backups' } };
const windowFrom = (firstRecoverabilityPoint: string) => ({
  status: { backup: { firstRecoverabilityPoint } },
});

function suggestionFor(
  change: Partial<Change> | Partial<Change>[],
  fields: object = {},
  { entries = [{}] as Partial<HistoryEntry>[], isTruncated = false, manifest = '' } = {},
): string[] {
  const mysql = {
    metadata: { name: 'db' },
    spec: { size: 1, backup },
    ...windowFrom('2026-12-01T00:00:00Z'),
    ...fields,
  } as Mysql;
  const changes = [change]
    .flat()
    .map((one): Change => ({ kind: 'delete', database: 'app', table: 'orders', ...one }));
  const transactions = entries.map((one) => ({
    gtid: GTID,
    time: '2026-12-17T12:00:00.000000Z',
    bytes: 1,
    changes,
    ...one,
  }));
  const kubectl = new Kubectl({ namespace: 'web', context: 'my cluster' });
  return suggestUndo(
    { transactions, covered: [], gaps: [], isTruncated },
    { mysql, kubectl, ...(manifest && { manifest }) },
  );
}

/** Returns the arguments that kubectl gets if a shell runs the suggested commands. */
function argumentsOf(lines: readonly string[]): string[] {
  const script = ['kubectl() { printf "%s|" "$@"; echo; }', ...lines.filter((line) => line.startsWith('  '))];
  return execFileSync('sh', ['-c', script.join('\n')], { encoding: 'utf8' })
    .trim()
    .split('\n');
}

test('if one transaction matches, `kubectl mysql history` suggests an undo and a restore with its GTID, quoted so that a shell passes the kubectl options unchanged', () => {
  assert.deepEqual(argumentsOf(suggestionFor({})), [
    `mysql|undo|db|${GTID}|-n|web|--context=my cluster|`,
    `mysql|restore|db|db-before23-000000|--before|${GTID}|--events-off|-n|web|--context=my cluster|`,
  ]);
});

test('`kubectl mysql history` picks no GTID if several transactions match, or if the list stops at its limit', () => {
  for (const listing of [{ entries: [{}, { isAmbiguous: true }] }, { isTruncated: true }])
    assert.deepEqual(argumentsOf(suggestionFor({}, {}, listing)), [
      'mysql|undo|db|GTID...|-n|web|--context=my cluster|',
      'mysql|restore|db|NEW_NAME|--before|GTID|--events-off|-n|web|--context=my cluster|',
    ]);
});

test('`kubectl mysql history` suggests only the restore, and says why, where an undo cannot work', () => {
  for (const [lines, why] of [
    [suggestionFor({}, {}, { manifest: 'db.yaml' }), /db is deleted.*--filename=db.yaml/],
    [suggestionFor({}, { spec: { backup, follow: {} } }), /follows another server/],
    [
      suggestionFor({}, {}, { entries: [{ isAmbiguous: true }, { isAmbiguous: true }] }),
      /two transactions.*--at TIME/,
    ],
    [
      suggestionFor({}, {}, { entries: [{ isAmbiguous: true, isAbandoned: true }] }),
      /not in the present data/,
    ],
    [
      suggestionFor({ kind: 'ddl', verb: 'ALTER TABLE', alterations: ['DROP COLUMN', 'ADD INDEX'] }),
      /covers only/,
    ],
    [suggestionFor({ database: 'mysql' }), /tables of MySQL/],
  ] as const) {
    assert.match(lines.join(), why);
    assert.deepEqual(lines.join().match(/kubectl mysql \w+/g), ['kubectl mysql restore']);
  }
});

test('`kubectl mysql history` suggests an undo for a dropped column, and for an ALTER TABLE that renames its table', () => {
  const altered = { kind: 'ddl', verb: 'ALTER TABLE' } as const;
  for (const changes of [
    [{ ...altered, alterations: ['DROP COLUMN'] }],
    [
      { ...altered, alterations: ['RENAME TO'] },
      { ...altered, table: 'old' },
    ],
  ])
    assert.match(suggestionFor(changes).join(), /kubectl mysql undo/);
});

test('`kubectl mysql history` says where the recovery window begins if only some of the transactions are in it', () => {
  assert.match(
    suggestionFor({}, {}, { entries: [{}, { time: '2026-11-01T00:00:00.000000Z' }] }).join(),
    /undo db GTID.*out of reach of a restore, because the recovery window begins at 2026-12-01/,
  );
});

test('`kubectl mysql history` omits the table name from the explanation around its commands, because a shell could expand it if the text were pasted', () => {
  const lines = suggestionFor({ table: '$(date)' });
  assert.doesNotMatch(lines.filter((line) => !line.startsWith('  ')).join(), /[$`'"]/);
});

test('the output of `kubectl mysql history` suggests an undo only for row changes, and no restore, when no backup or archived binlog can reach the transaction', () => {
  for (const [fields, why] of [
    [{ spec: {} }, /no spec.backup/],
    [{ spec: { backup: { ...backup, continuous: false } } }, /not archived/],
    [{ status: {} }, /no backup yet/],
    [windowFrom('2026-12-18T00:00:00Z'), /window begins/],
  ] as const) {
    assert.match(
      suggestionFor({}, fields).join(),
      /kubectl mysql undo db .*only if the binary log has all old values/,
    );
    const text = suggestionFor({ kind: 'ddl', verb: 'DROP TABLE' }, fields).join('\n');
    assert.match(text, why);
    assert.doesNotMatch(text, /kubectl/);
  }
});

test('the command that `kubectl mysql history` suggests restores by time instead of by GTID when that GTID may have been used twice', () => {
  assert.match(
    suggestionFor({}, {}, { entries: [{ isAmbiguous: true }] }).join(),
    /restore db db-before23-000000 --at 2026-12-17T11:59:59.999999Z /,
  );
});

test('`kubectl mysql history` suggests no restore to just before an XA COMMIT, which would leave the transaction prepared, but does suggest one to before an XA PREPARE', () => {
  assert.deepEqual(suggestionFor({ kind: 'other', verb: 'XA COMMIT' }), []);
  assert.match(suggestionFor([{}, { kind: 'other', verb: 'XA PREPARE' }]).join(), /--before/);
});
