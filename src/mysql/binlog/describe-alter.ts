/**
 * Describes the clauses of a logged ALTER TABLE by keywords from a fixed list. Every clause that changes
 * anything gives an entry, because an undo relies on the list being complete. Source: MySQL manual, ALTER
 * TABLE Statement.
 */
import type { Change } from '../../api/history.ts';
import { type QualifiedName, type StatementCursor, tableFields } from './statement-cursor.ts';

export type Details = Omit<Change, 'kind' | 'verb'>;

/** Stands for a clause that is unknown, was cut off, or has a name that cannot be decoded. */
const OTHER = 'OTHER';

/** These clauses only say how the server is to work. */
const MODIFIERS = ['ALGORITHM', 'LOCK', 'WITH VALIDATION', 'WITHOUT VALIDATION'];

/** These clauses can follow another one without a comma. */
const PARTITIONING = ['PARTITION BY', 'REMOVE PARTITIONING'];

/** In these clauses a comma separates names, and only partitioning can follow. */
const WITH_LIST = [
  ...'DROP TRUNCATE COALESCE REORGANIZE ANALYZE CHECK OPTIMIZE REBUILD REPAIR DISCARD IMPORT'
    .split(' ')
    .map((action) => `${action} PARTITION`),
  'ORDER BY',
];

/** Table options need no commas between them. */
const OPTIONS = [
  ...`AUTOEXTEND_SIZE AUTO_INCREMENT AVG_ROW_LENGTH CHARSET CHECKSUM COLLATE COMMENT COMPRESSION CONNECTION
    DELAY_KEY_WRITE ENCRYPTION ENGINE ENGINE_ATTRIBUTE INSERT_METHOD KEY_BLOCK_SIZE MAX_ROWS MIN_ROWS
    PACK_KEYS PASSWORD ROW_FORMAT SECONDARY_ENGINE SECONDARY_ENGINE_ATTRIBUTE STATS_AUTO_RECALC
    STATS_PERSISTENT STATS_SAMPLE_PAGES STORAGE TABLESPACE UNION`.split(/\s+/),
  'CHARACTER SET',
  'CHAR SET',
  'DATA DIRECTORY',
  'INDEX DIRECTORY',
];

const PLAIN = [
  'ADD PARTITION',
  'CONVERT TO CHARACTER SET',
  'CONVERT TO CHARSET',
  'CONVERT TO CHAR SET',
  'DISABLE KEYS',
  'ENABLE KEYS',
  'DISCARD TABLESPACE',
  'IMPORT TABLESPACE',
  'RENAME INDEX',
  'RENAME KEY',
  'FORCE',
];

const INDEXES = ['INDEX', 'KEY', 'UNIQUE', 'FULLTEXT', 'SPATIAL'];
const CONSTRAINTS = ['PRIMARY KEY', 'FOREIGN KEY', 'CHECK'];

const SYNONYMS: Readonly<Record<string, string>> = {
  CHARSET: 'CHARACTER SET',
  'CHAR SET': 'CHARACTER SET',
  'CONVERT TO CHARSET': 'CONVERT TO CHARACTER SET',
  'CONVERT TO CHAR SET': 'CONVERT TO CHARACTER SET',
  'RENAME KEY': 'RENAME INDEX',
};

/**
 * Reads what follows the keywords ALTER TABLE. Returns the altered table with its alterations, and then its
 * new name or the table with which it exchanges a partition.
 */
export function describeAlterTable(cursor: StatementCursor): Details[] {
  const table = cursor.qualifiedName();
  const clauses = new Clauses(cursor);
  clauses.read();
  const { alterations, renamedColumns, newNames, exchanged } = clauses;
  const newName = newNames.at(-1);
  const others = newNames.filter(
    (one) => !(one && one.database === table?.database && one.name === table.name),
  );
  return [
    {
      ...tableFields(table),
      ...(alterations.size > 0 && { alterations: [...alterations] }),
      ...(newName && { renamedTo: { database: newName.database, table: newName.name } }),
      ...(renamedColumns.length > 0 && { renamedColumns }),
    },
    ...others.map(tableFields),
    ...exchanged.map((one) => ({ ...tableFields(one), alterations: ['EXCHANGE PARTITION'] })),
  ];
}

class Clauses {
  readonly alterations = new Set<string>();
  readonly renamedColumns: { from: string; to: string }[] = [];
  readonly newNames: (QualifiedName | undefined)[] = [];
  readonly exchanged: (QualifiedName | undefined)[] = [];
  readonly #cursor: StatementCursor;

  constructor(cursor: StatementCursor) {
    this.#cursor = cursor;
  }

  read(): void {
    let end: string | undefined = ',';
    while (end === ',' && !this.#cursor.isAtEnd) end = this.#clause();
    if (end && end !== ',') this.#add(end);
    this.#skipTo();
    if (this.#cursor.hasRunOut) this.#add(OTHER);
  }

  /** Reads one clause, and returns the comma or the keywords of partitioning that have ended it. */
  #clause(): string | undefined {
    const cursor = this.#cursor;
    const partitioning = cursor.take(...PARTITIONING);
    if (partitioning) return partitioning;
    const withList = cursor.take(...WITH_LIST);
    if (withList) {
      this.#add(withList);
      return this.#skipTo(...PARTITIONING);
    }
    cursor.take('DEFAULT');
    let option = cursor.take(...OPTIONS);
    if (!option) {
      if (!cursor.take(...MODIFIERS)) this.#add(cursor.take(...PLAIN) ?? this.#action());
      return this.#skipTo(',', ...PARTITIONING);
    }
    while (option && OPTIONS.includes(option)) {
      this.#add(option);
      cursor.take('=');
      // The value is skipped, because it may be a name that equals a keyword.
      if (cursor.take('(')) cursor.skipParentheses();
      else cursor.skip();
      option = this.#skipTo(',', ...PARTITIONING, ...OPTIONS);
    }
    return option;
  }

  /** Reads the beginning of a clause that acts on a column, an index, a constraint or the table's name. */
  #action(): string {
    const cursor = this.#cursor;
    const action = cursor.take('ADD', 'DROP', 'ALTER', 'MODIFY', 'CHANGE', 'RENAME', 'EXCHANGE PARTITION');
    switch (action) {
      case 'ADD':
        return this.#added();
      case 'DROP':
      case 'ALTER':
        return `${action} ${this.#existingElement()}`;
      case 'MODIFY':
        return 'MODIFY COLUMN';
      case 'CHANGE':
        cursor.take('COLUMN');
        return this.#renamedColumn('CHANGE COLUMN');
      case 'RENAME':
        return cursor.take('COLUMN') ? this.#renamedColumn('RENAME COLUMN') : this.#renamedTable();
      case 'EXCHANGE PARTITION':
        cursor.find('WITH TABLE');
        this.exchanged.push(cursor.qualifiedName());
        return action;
      case undefined:
        return OTHER;
    }
  }

  /** ADD takes one definition, or several in parentheses. Returns the alteration of the last one. */
  #added(): string {
    this.#cursor.take('COLUMN');
    if (!this.#cursor.take('(')) return `ADD ${this.#newElement()}`;
    for (;;) {
      const alteration = `ADD ${this.#newElement()}`;
      if (this.#skipTo(',', ')') !== ',') return alteration;
      this.#add(alteration);
    }
  }

  #newElement(): string {
    const kinds = [...CONSTRAINTS, ...INDEXES];
    const kind = this.#cursor.take('CONSTRAINT') ? this.#cursor.find(...kinds) : this.#cursor.take(...kinds);
    return kind && INDEXES.includes(kind) ? 'INDEX' : (kind ?? 'COLUMN');
  }

  /** All of these keywords are reserved, so any other word is the name of a column. */
  #existingElement(): string {
    if (!this.#cursor.take('INDEX', 'KEY'))
      return this.#cursor.take(...CONSTRAINTS, 'CONSTRAINT') ?? 'COLUMN';
    return this.#cursor.identifier()?.toUpperCase() === 'PRIMARY' ? 'PRIMARY KEY' : 'INDEX';
  }

  #renamedColumn(alteration: 'CHANGE COLUMN' | 'RENAME COLUMN'): string {
    const from = this.#cursor.identifier();
    this.#cursor.take('TO');
    const to = this.#cursor.identifier();
    if (!from || !to) this.#add(OTHER);
    // CHANGE repeats the name if only the definition changes, and column names ignore letter case.
    else if (alteration === 'RENAME COLUMN' || from.toLowerCase() !== to.toLowerCase())
      this.renamedColumns.push({ from, to });
    return alteration;
  }

  #renamedTable(): string {
    this.#cursor.take('TO', 'AS', '=');
    const name = this.#cursor.qualifiedName();
    if (!name) this.#add(OTHER);
    this.newNames.push(name);
    return 'RENAME TO';
  }

  #skipTo(...phrases: readonly string[]): string | undefined {
    return this.#cursor.findOutsideParentheses(...phrases);
  }

  #add(alteration: string): void {
    this.alterations.add(SYNONYMS[alteration] ?? alteration);
  }
}
