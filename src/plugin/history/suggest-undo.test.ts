import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import type { Change } from '../../api/history.ts';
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
  isAmbiguous = false,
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
  const transactions = [{ gtid: GTID, time: '2026-12-17T12:00:00.000000Z', bytes: 1, changes, isAmbiguous }];
  const kubectl = new Kubectl({ namespace: 'web', context: 'my cluster' });
  return suggestUndo({ transactions, covered: [], gaps: [], isTruncated: false }, { mysql, kubectl });
}

test('the only command that `kubectl mysql history` suggests is a restore into a new Mysql, quoted so that a shell passes the kubectl options unchanged', () => {
  const commands = suggestionFor({}).filter((line) => line.startsWith('  '));
  const script = ['kubectl() { printf "%s|" "$@"; echo; }', ...commands].join('\n');
  assert.equal(
    execFileSync('sh', ['-c', script], { encoding: 'utf8' }),
    `mysql|restore|db|db-before23-000000|--before|${GTID}|--events-off|-n|web|--context=my cluster|\n`,
  );
});

test('`kubectl mysql history` omits the table name from the explanation around its restore command, because a shell could expand it if the text were pasted', () => {
  const lines = suggestionFor({ table: '$(date)' });
  assert.doesNotMatch(lines.filter((line) => !line.startsWith('  ')).join(), /[$`'"]/);
});

test('the output of `kubectl mysql history` suggests no restore, and says why, when no backup or archived binlog can reach the transaction', () => {
  for (const [fields, why] of [
    [{ spec: {} }, /no spec.backup/],
    [{ spec: { backup: { ...backup, continuous: false } } }, /not archived/],
    [{ status: {} }, /no backup yet/],
    [windowFrom('2026-12-18T00:00:00Z'), /window begins/],
  ] as const) {
    const text = suggestionFor({}, fields).join('\n');
    assert.match(text, why);
    assert.doesNotMatch(text, /kubectl/);
  }
});

test('the command that `kubectl mysql history` suggests restores by time instead of by GTID when that GTID may have been used twice', () => {
  assert.match(
    suggestionFor({}, {}, true).join(),
    /restore db db-before23-000000 --at 2026-12-17T11:59:59.999999Z /,
  );
});

test('`kubectl mysql history` suggests no restore to just before an XA COMMIT, which would leave the transaction prepared, but does suggest one to before an XA PREPARE', () => {
  assert.deepEqual(suggestionFor({ kind: 'other', verb: 'XA COMMIT' }), []);
  assert.match(suggestionFor([{}, { kind: 'other', verb: 'XA PREPARE' }]).join(), /--before/);
});
