/** Reads the privileges on a stored routine, which MySQL revokes when the routine is dropped. */
import type { StoredObject } from '../../mysql/copy/read-stored-objects.ts';
import { quoteTable } from '../../mysql/sql/catalog.ts';
import { quoteName, quoteText } from '../../mysql/sql/quote.ts';
import type { UndoSession } from './session.ts';

export interface RoutineGrant {
  readonly user: string;
  readonly host: string;
  /** The statement that grants one privilege to that account. */
  readonly statement: string;
}

export async function readRoutineGrants(db: UndoSession, routine: StoredObject): Promise<RoutineGrant[]> {
  const { kind, schema, name } = routine;
  if (kind !== 'PROCEDURE' && kind !== 'FUNCTION') return [];
  const rows = await db.run(
    `SELECT User, Host, Proc_priv FROM mysql.procs_priv
      WHERE Db = ${quoteText(schema)} AND Routine_name = ${quoteText(name)} AND Routine_type = '${kind}' ORDER BY 1, 2`,
  );
  return rows.flatMap(([user, host, privileges]) =>
    (privileges?.toUpperCase().match(/[^,]+/g) ?? []).map((privilege) => ({
      user: user ?? '',
      host: host ?? '',
      statement: `GRANT ${privilege === 'GRANT' ? 'GRANT OPTION' : privilege} ON ${kind} ${quoteTable(routine)} TO ${quoteName(user ?? '')}@${quoteName(host ?? '')};`,
    })),
  );
}
