/** Describes a logged statement by a verb from a fixed list, and the names of the objects that it changes. */
import type { Change } from '../../api/history.ts';
import { describeDdl } from './describe-ddl.ts';
import { describeDml } from './describe-dml.ts';
import type { RawStatement } from './query-event.ts';
import { StatementCursor } from './statement-cursor.ts';

const WITHOUT_CHANGE = ['BEGIN', 'COMMIT', 'SAVEPOINT', 'XA START', 'XA END'];

/** MySQL logs the call of a stored function that writes as a SELECT, if the log is in statement format. */
const OTHER_VERBS = ['XA COMMIT', 'XA ROLLBACK', 'ROLLBACK TO', 'ROLLBACK', 'FLUSH', 'SELECT'];

/** Nothing is read after these verbs, because account statements hold passwords and their hashes. */
const DDL_WITHOUT_NAMES = [
  'CREATE USER',
  'ALTER USER',
  'RENAME USER',
  'DROP USER',
  'CREATE ROLE',
  'DROP ROLE',
  'GRANT',
  'REVOKE',
  'SET PASSWORD',
  'SET DEFAULT ROLE',
  'ALTER INSTANCE',
];

/** Returns the changes that a statement makes. `isTruncated` means that only its beginning was read. */
export function describeStatement(statement: RawStatement, isTruncated: boolean): Change[] {
  const cursor = new StatementCursor(statement, isTruncated);
  if (cursor.take(...WITHOUT_CHANGE)) return [];
  const other = cursor.take(...OTHER_VERBS);
  if (other) return [{ kind: 'other', verb: other }];
  const verb = cursor.take(...DDL_WITHOUT_NAMES);
  if (verb) return [{ kind: 'ddl', verb }];
  const writes = describeDml(cursor);
  // Through a view, trigger or function, a write can change any other table, which its text does not show.
  if (writes) return [...writes, { kind: 'other' }];
  return describeDdl(cursor) ?? [{ kind: 'other' }];
}
