/** Creates recorded triggers, views, routines and events on the primary, and edits their statements. */

import { asCreated } from '../../mysql/copy/create-stored-objects.ts';
import { type Bytes, bytesOf } from '../../mysql/copy/raw-bytes-session.ts';
import type { StoredObject } from '../../mysql/copy/read-stored-objects.ts';
import { QUOTED_NAME } from '../../mysql/sql/lexer.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import type { UndoSession } from '../base/session.ts';

const NAME = `(?:${QUOTED_NAME}|"(?:[^"]|"")*")`;
const TRIGGER_TABLE = new RegExp(`^(.*?TRIGGER ${NAME} \\w+ \\w+ ON )${NAME}`, 's');
const EVENT_STATUS = new RegExp(
  `^((?:${NAME}|'[^']*'|[^\`"'])*? ON COMPLETION (?:NOT )?PRESERVE )(?:ENABLE|DISABLE ON \\w+)`,
);
const ROUTINE_NAME = new RegExp(`^(CREATE (?:DEFINER=${NAME}@${NAME} )?(?:PROCEDURE|FUNCTION) )${NAME}`);

/** Returns a trigger's CREATE statement for another table, whose name needs no quotes. */
export const triggerOn = (text: Bytes, table: string): Bytes =>
  text.replace(TRIGGER_TABLE, (_, start: Bytes) => start + table);

/** Returns a routine's CREATE statement for another name. */
export const routineNamed = (text: Bytes, name: string): Bytes =>
  text.replace(ROUTINE_NAME, (_, start: Bytes) => start + bytesOf(quoteName(name)));

export const accountOf = ({ definer }: StoredObject): string =>
  [definer.slice(0, definer.lastIndexOf('@')), definer.slice(definer.lastIndexOf('@') + 1)]
    .map(quoteName)
    .join('@');

/** Returns the CREATE statement `text` with the status DISABLE if it creates an event, or else unchanged. */
export const disabledText = ({ kind }: StoredObject, text: Bytes): Bytes =>
  kind === 'EVENT' ? text.replace(EVENT_STATUS, '$1DISABLE') : text;

export async function createStored(
  db: UndoSession,
  object: StoredObject,
  edit = (text: Bytes): Bytes => disabledText(object, text),
): Promise<void> {
  await db.run(`USE ${quoteName(object.schema)}`);
  await asCreated(db, object, (statement) => db.execute(edit(statement)));
}

/** True for an event that runs. */
export const isEnabled = ({ kind, statement }: StoredObject): boolean =>
  kind === 'EVENT' && EVENT_STATUS.exec(statement)?.[0].endsWith('ENABLE') === true;
