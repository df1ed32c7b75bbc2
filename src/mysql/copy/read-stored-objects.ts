/** Reads routines, views, triggers and events, each with the settings of the session that created it. */

import { quoteTable, shownTable, type TableName } from '../sql/catalog.ts';
import { quoteText } from '../sql/quote.ts';
import { CopyFailed, withCopyErrors } from './copy-errors.ts';
import type { Bytes, CopySession } from './raw-bytes-session.ts';

type Kind = 'FUNCTION' | 'PROCEDURE' | 'VIEW' | 'TRIGGER' | 'EVENT';

export interface StoredObject extends TableName {
  readonly kind: Kind;
  readonly statement: Bytes;
  /** The definer's account, as user@host. */
  readonly definer: string;
  /**
   * The parts of the statement that are in UTF-8, such as names and the comment, in order of appearance. The
   * rest is in `charset`.
   */
  readonly utf8Parts: string;
  readonly charset: string;
  readonly collation: string;
  readonly sqlMode: string | undefined;
  readonly timeZone: string | undefined;
  readonly databaseCollation: string | undefined;
  /** An event's creation time in seconds since 1970. Undefined for other kinds of object. */
  readonly created: number | undefined;
}

export const describeStoredObject = (object: TableName & { readonly kind: Kind }): string =>
  `the ${object.kind.toLowerCase()} ${shownTable(object)}`;

/** Triggers are sorted by ACTION_ORDER, because they fire in the order of their creation. */
const triggerListing = (chosen: string): string =>
  `SELECT 'TRIGGER', TRIGGER_SCHEMA, TRIGGER_NAME, DEFINER, NULL, DEFINER, TRIGGER_NAME, EVENT_OBJECT_TABLE
    FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA ${chosen} ORDER BY ACTION_ORDER, 2, 3`;

/**
 * Returns the queries that list stored objects as kind, database, name, definer, creation time and UTF-8
 * parts.
 */
const listings = (chosen: string): string[] => [
  `SELECT ROUTINE_TYPE, ROUTINE_SCHEMA, ROUTINE_NAME, DEFINER, NULL, DEFINER, ROUTINE_NAME, DTD_IDENTIFIER, ROUTINE_COMMENT
    FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA ${chosen} ORDER BY 2, 3, 1`,
  `SELECT 'VIEW', TABLE_SCHEMA, TABLE_NAME, DEFINER, NULL FROM information_schema.VIEWS WHERE TABLE_SCHEMA ${chosen} ORDER BY 2, 3`,
  triggerListing(chosen),
  `SELECT 'EVENT', EVENT_SCHEMA, EVENT_NAME, DEFINER, UNIX_TIMESTAMP(CREATED), DEFINER, EVENT_NAME, EVENT_COMMENT
    FROM information_schema.EVENTS WHERE EVENT_SCHEMA ${chosen} ORDER BY 2, 3`,
];

const OF_PROGRAM = ['name', 'sqlMode', 'statement', 'charset', 'collation', 'databaseCollation'] as const;
/** The result columns of SHOW CREATE for each kind of object. */
const SHOWN: Readonly<Record<Kind, readonly ((typeof OF_PROGRAM)[number] | 'timeZone')[]>> = {
  FUNCTION: OF_PROGRAM,
  PROCEDURE: OF_PROGRAM,
  TRIGGER: OF_PROGRAM,
  VIEW: ['name', 'statement', 'charset', 'collation'],
  EVENT: ['name', 'sqlMode', 'timeZone', 'statement', 'charset', 'collation', 'databaseCollation'],
};

const isKind = (kind: unknown): kind is Kind => typeof kind === 'string' && Object.hasOwn(SHOWN, kind);

export const readStoredObjects = (
  source: CopySession,
  excluded: readonly string[],
): Promise<StoredObject[]> => readListed(source, listings(`NOT IN (${excluded.map(quoteText)})`));

/** Reads the objects of one database, or only the triggers of its table `table`. */
export function readStoredObjectsIn(
  source: CopySession,
  database: string,
  table?: string,
): Promise<StoredObject[]> {
  const chosen = `= ${quoteText(database)}`;
  if (table === undefined) return readListed(source, listings(chosen));
  return readListed(source, [triggerListing(`${chosen} AND EVENT_OBJECT_TABLE = ${quoteText(table)}`)]);
}

async function readListed(source: CopySession, queries: readonly string[]): Promise<StoredObject[]> {
  const objects: StoredObject[] = [];
  for (const listing of queries)
    for (const [kind, schema, name, definer, created, ...utf8Parts] of await source.query(listing)) {
      const place = { schema: schema ?? '', name: name ?? '' };
      if (!isKind(kind))
        throw new CopyFailed(`${shownTable(place)} is a kind of routine that cannot be copied`);
      const [row = []] = await withCopyErrors(
        `reading ${describeStoredObject({ kind, ...place })}`,
        source.queryBytes(`SHOW CREATE ${kind} ${quoteTable(place)}`),
      );
      const shown = (column: (typeof SHOWN)[Kind][number]) => row[SHOWN[kind].indexOf(column)] ?? undefined;
      const statement = shown('statement');
      if (!statement)
        throw new CopyFailed(
          `the source does not show ${describeStoredObject({ kind, ...place })}: grant SELECT ON *.*`,
        );
      objects.push({
        kind,
        ...place,
        statement,
        definer: definer ?? '',
        utf8Parts: utf8Parts.join(' '),
        charset: shown('charset') ?? '',
        collation: shown('collation') ?? '',
        sqlMode: shown('sqlMode'),
        timeZone: shown('timeZone'),
        databaseCollation: shown('databaseCollation'),
        created: created ? Number(created) : undefined,
      });
    }
  return objects;
}
