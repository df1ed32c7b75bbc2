/**
 * Describes a logged DDL statement by its verb and every object that it changes. The server has accepted the
 * statement, so its syntax needs no checking. Source: MySQL manual, Data Definition Statements.
 */
import type { Change } from '../../api/history.ts';
import { type Details, describeAlterTable } from './describe-alter.ts';
import { type QualifiedName, type StatementCursor, tableFields } from './statement-cursor.ts';

type NameReader = (cursor: StatementCursor, action: string) => Details[];

const tables: NameReader = (cursor, action) => {
  if (action === 'ALTER') return describeAlterTable(cursor);
  return action === 'RENAME' ? renamedTables(cursor) : listedNames(cursor).map(tableFields);
};

const objects: NameReader = (cursor) => listedNames(cursor).map(objectFields);

const event: NameReader = (cursor, action) => {
  const name = cursor.qualifiedName();
  const isRenamed = action === 'ALTER' && cursor.find('RENAME TO', 'DO') === 'RENAME TO';
  return (isRenamed ? [name, cursor.qualifiedName()] : [name]).map(objectFields);
};

const index: NameReader = (cursor) => {
  const object = cursor.identifier();
  cursor.find('ON');
  return [{ ...tableFields(cursor.qualifiedName()), ...(object && { object }) }];
};

/** A trigger is in its table's database. DROP TRIGGER does not name the table. */
const trigger: NameReader = (cursor) => {
  const name = cursor.qualifiedName();
  const table = cursor.find('ON') && cursor.qualifiedName(name?.database);
  return [{ ...objectFields(name), ...tableFields(table) }];
};

/** Reads a database's name. ALTER DATABASE may omit it, and then changes the session's default database. */
const database: NameReader = (cursor, action) => {
  const isUnnamed = action === 'ALTER' && cursor.take('DEFAULT', 'CHARACTER', 'CHAR', 'COLLATE', 'READ');
  const name = isUnnamed ? cursor.database : cursor.identifier();
  return [name ? { database: name } : {}];
};

const tablespace: NameReader = (cursor) => {
  const name = cursor.identifier();
  return (cursor.take('RENAME TO') ? [name, cursor.identifier()] : [name]).map((object) =>
    object ? { object } : {},
  );
};

const ACTIONS = ['CREATE', 'ALTER', 'DROP', 'RENAME', 'TRUNCATE', 'ANALYZE', 'OPTIMIZE', 'REPAIR'];

/** The types of objects, each with the function that reads the names after its keywords. */
const TYPES: Readonly<Record<string, NameReader>> = {
  TABLE: tables,
  'TEMPORARY TABLE': tables,
  DATABASE: database,
  INDEX: index,
  TRIGGER: trigger,
  EVENT: event,
  VIEW: objects,
  PROCEDURE: objects,
  FUNCTION: objects,
  LIBRARY: objects,
  TABLESPACE: tablespace,
  'UNDO TABLESPACE': tablespace,
  'SPATIAL REFERENCE SYSTEM': () => [{}],
};

const SYNONYMS: Readonly<Record<string, string>> = {
  TABLES: 'TABLE',
  SCHEMA: 'DATABASE',
  'UNIQUE INDEX': 'INDEX',
  'FULLTEXT INDEX': 'INDEX',
  'SPATIAL INDEX': 'INDEX',
  'AGGREGATE FUNCTION': 'FUNCTION',
  'JSON DUALITY VIEW': 'VIEW',
  'JSON RELATIONAL DUALITY VIEW': 'VIEW',
};

/** Returns undefined if the statement is of another kind. */
export function describeDdl(cursor: StatementCursor): Change[] | undefined {
  const action = cursor.take(...ACTIONS);
  if (!action) return undefined;
  const type = action === 'TRUNCATE' ? (cursor.take('TABLE') ?? 'TABLE') : objectType(cursor);
  const readNames = TYPES[type];
  if (!readNames) return [{ kind: 'ddl', verb: action }];
  const verb = `${action} ${type}`;
  cursor.take('IF EXISTS', 'IF NOT EXISTS');
  const names = readNames(cursor, action);
  // The unread part of a very long statement may name more objects.
  if (cursor.hasRunOut) names.push({});
  const changes = names.map((name): Change => ({ kind: 'ddl', verb, ...name }));
  // In row format, the rows of CREATE TABLE … SELECT follow as events, and the text has no query.
  if (verb === 'CREATE TABLE' && cursor.find('SELECT', 'TABLE', 'VALUES ROW'))
    changes.push({ kind: 'insert', verb, ...names[0] });
  return changes;
}

/** Consumes the type of the object and the clauses before it. Returns an empty string for an unknown type. */
function objectType(cursor: StatementCursor): string {
  cursor.take('OR REPLACE');
  if (cursor.take('ALGORITHM =')) cursor.skip();
  if (cursor.take('DEFINER =')) {
    do cursor.skip();
    while (cursor.take('@', '.'));
    cursor.take('( )');
  }
  if (cursor.take('SQL SECURITY')) cursor.skip();
  const type = cursor.take(...Object.keys(TYPES), ...Object.keys(SYNONYMS)) ?? '';
  return SYNONYMS[type] ?? type;
}

/** Reads a list of names, which are pairs in RENAME TABLE. */
function listedNames(cursor: StatementCursor): (QualifiedName | undefined)[] {
  const names = [cursor.qualifiedName()];
  while (cursor.take(',', 'TO')) names.push(cursor.qualifiedName());
  return names;
}

/**
 * Reads the pairs of a RENAME TABLE, and returns each old name with its new one, in order. A new name is also
 * listed by itself, so that a search finds it, unless it is among the old names.
 */
function renamedTables(cursor: StatementCursor): Details[] {
  const names = listedNames(cursor);
  const keyOf = (name: QualifiedName | undefined): string => JSON.stringify(name ?? {});
  const oldNames = new Set(names.filter((_, index) => index % 2 === 0).map(keyOf));
  return names.flatMap((name, index): Details[] => {
    if (index % 2 === 1) return oldNames.has(keyOf(name)) ? [] : [tableFields(name)];
    const to = names[index + 1];
    if (!to) return [tableFields(name)];
    return [{ ...tableFields(name), renamedTo: { database: to.database, table: to.name } }];
  });
}

const objectFields = (object: QualifiedName | undefined): Details =>
  object ? { database: object.database, object: object.name } : {};
