/**
 * Describes a write that was logged in statement format. It names a table only if the statement has a single
 * target: which tables of a join are written depends on their columns, which the log does not hold.
 */
import type { Change, ChangeKind } from '../../api/history.ts';
import { type QualifiedName, type StatementCursor, tableFields } from './statement-cursor.ts';

/** In row format, a REPLACE can be logged as any of these. */
const REPLACE_KINDS: readonly ChangeKind[] = ['insert', 'update', 'delete'];

/** Returns undefined, and consumes nothing, if the statement is of another kind. */
export function describeDml(cursor: StatementCursor): Change[] | undefined {
  const verb = cursor.take('WITH')
    ? cursor.findOutsideParentheses('UPDATE', 'DELETE')
    : cursor.take('INSERT', 'REPLACE', 'UPDATE', 'DELETE', 'LOAD DATA', 'LOAD XML');
  if (!verb) return undefined;
  const changes = (kinds: readonly ChangeKind[], table: QualifiedName | undefined): Change[] =>
    kinds.map((kind) => ({ kind, verb, ...tableFields(table) }));
  cursor.takeAll('LOW_PRIORITY', 'HIGH_PRIORITY', 'DELAYED', 'IGNORE', 'INTO');
  switch (verb) {
    case 'INSERT': {
      const table = cursor.qualifiedName();
      const mayUpdate = cursor.find('ON DUPLICATE KEY UPDATE') || cursor.hasRunOut;
      return changes(mayUpdate ? ['insert', 'update'] : ['insert'], table);
    }
    case 'REPLACE':
      return changes(REPLACE_KINDS, cursor.qualifiedName());
    case 'UPDATE':
      return changes(['update'], updatedTable(cursor));
    case 'DELETE':
      return changes(['delete'], tableDeletedFrom(cursor));
    case 'LOAD DATA':
    case 'LOAD XML': {
      const replaces = cursor.find('REPLACE INTO TABLE', 'INTO TABLE') === 'REPLACE INTO TABLE';
      return changes(replaces ? REPLACE_KINDS : ['insert'], cursor.qualifiedName());
    }
  }
}

function updatedTable(cursor: StatementCursor): QualifiedName | undefined {
  const table = cursor.qualifiedName();
  return cursor.findOutsideParentheses('SET', ',', 'JOIN', 'STRAIGHT_JOIN') === 'SET' ? table : undefined;
}

function tableDeletedFrom(cursor: StatementCursor): QualifiedName | undefined {
  cursor.takeAll('QUICK', 'LOW_PRIORITY', 'IGNORE');
  // The forms for several tables list aliases, either before FROM or between FROM and USING.
  if (!cursor.take('FROM')) return undefined;
  const table = cursor.qualifiedName();
  return cursor.findOutsideParentheses('USING', 'WHERE') === 'USING' || cursor.hasRunOut ? undefined : table;
}
