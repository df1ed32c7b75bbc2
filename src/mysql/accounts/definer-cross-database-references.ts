/**
 * Finds the triggers, views, routines and events that use a database other than their own, so that their
 * definer keeps its privileges on that database. The server searches their text in its data dictionary, so no
 * table is opened or locked, and no text leaves the server.
 */
import type { Grant } from '../members-interface.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { Sql } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import {
  objectsAtRiskFromGrantChange,
  STORED_OBJECT_KINDS,
  type StoredObjects,
} from './stored-objects-and-definers.ts';

/** A change of one account's grants. */
export interface GrantChange {
  /** The triggers, views, routines and events that have this account as their definer. */
  readonly defined: readonly StoredObjects[];
  readonly before: readonly Grant[];
  readonly after: readonly Grant[];
}

type Server = Pick<Sql, 'rows'>;

/**
 * The total time for the searches of one `readCrossDatabaseReferences`. It leaves most of the session's
 * deadline to other work.
 */
const BUDGET_MS = 2_000;

/**
 * Returns the objects that mention a database on which their definer is about to lose a privilege, with
 * `uses` set to that database. Nothing is read unless a definer loses a privilege.
 */
export async function readCrossDatabaseReferences(
  server: Server,
  changes: readonly GrantChange[],
): Promise<StoredObjects[]> {
  const losses = changes.filter((change) => change.defined.length > 0 && losesAny(change));
  if (losses.length === 0) return [];
  const end = performance.now() + BUDGET_MS;
  const databases = (await server.rows('SHOW DATABASES'))
    .map((row) => String(row.Database))
    .filter((name) => name !== 'information_schema');
  const found: StoredObjects[][] = [];
  // A definer with very many objects comes last, so that it cannot use up the time of the others.
  for (const { defined, before, after } of losses.toSorted((a, b) => sizeOf(a) - sizeOf(b))) {
    const running = defined.filter(({ runsAsDefiner }) => runsAsDefiner);
    for (const ofKind of Map.groupBy(running, ({ kind }) => kind).values()) {
      const lost = databases.filter((uses) => {
        const outside = ofKind.find(({ database }) => database !== uses);
        return outside && objectsAtRiskFromGrantChange([{ ...outside, uses }], before, after).length > 0;
      });
      found.push((await search(server, ofKind, lost, end)) ?? presumed(ofKind, lost));
    }
  }
  return found.flat();
}

const sizeOf = ({ defined }: GrantChange): number => defined.reduce((sum, { count }) => sum + count, 0);

const losesAny = ({ before, after }: GrantChange): boolean =>
  before.some(({ on, privileges }) => {
    const kept = after.filter((one) => one.on === on).flatMap((one) => one.privileges);
    return privileges.some((one) => !kept.includes(one));
  });

/**
 * Returns the objects as if they referred to each of `databases`. This is the fallback if their definitions
 * could not be searched, so that no privilege is revoked that they may need.
 */
const presumed = (defined: readonly StoredObjects[], databases: readonly string[]): StoredObjects[] =>
  databases.flatMap((uses) =>
    defined.filter(({ database }) => database !== uses).map((one) => ({ ...one, uses, isPresumed: true })),
  );

/**
 * Returns a regular expression that matches the database's name, quoted or not, as the first part of a
 * qualified name such as `shop.item`. The expression begins with the name itself, and checks what precedes it
 * by lookbehind. The server can then jump to each occurrence, and stays within regexp_time_limit.
 */
function qualifierPattern(database: string): string {
  const name = database.toLowerCase().replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  const quoted = `(?<=[\`"]${name})(?<!\\.[\`"]${name})[\`"]`;
  const bare = `(?<![\\w$.]${name})`;
  return `${name}(${quoted}|${bare})\\s*\\.`;
}

/**
 * Returns the objects whose definitions mention one of the databases, or undefined if the search fails or is
 * not done by the time `end`. All of `defined` must have the same definer and kind.
 */
async function search(
  server: Server,
  defined: readonly StoredObjects[],
  databases: readonly string[],
  end: number,
): Promise<StoredObjects[] | undefined> {
  const [first] = defined;
  if (!first || databases.length === 0) return [];
  const leftMs = Math.floor(end - performance.now());
  if (leftMs <= 0) return undefined;
  const { table, prefix, security, text } = STORED_OBJECT_KINDS[first.kind];
  const sought = databases.map(
    (name, index) => `ROW(${index}, ${[name.toLowerCase(), qualifierPattern(name)].map(quoteText)})`,
  );
  const body = `LOWER(CONVERT(${text} USING utf8mb4)) COLLATE utf8mb4_bin`;
  try {
    const rows =
      await server.rows(`SELECT /*+ MAX_EXECUTION_TIME(${leftMs}) NO_MERGE(o) */ db, place, MIN(name) AS name, COUNT(*) AS count
      FROM (SELECT ${prefix}_SCHEMA AS db, ${prefix}_NAME AS name, ${body} AS body FROM information_schema.${table}
        WHERE DEFINER = ${quoteText(first.definer)} AND ${security} <> 'INVOKER') o
      JOIN (VALUES ${sought}) s (place, word, pattern) ON IF(LOCATE(CAST(word AS BINARY), CAST(body AS BINARY)), body REGEXP pattern, FALSE)
      GROUP BY db, place ORDER BY db, place`);
    return rows.flatMap(({ db, place, name, count }) => {
      const uses = databases[Number(place)];
      const group = defined.find(({ database }) => database === db) ?? first;
      return uses === db
        ? []
        : { ...group, database: String(db), name: String(name), count: Number(count), uses };
    });
  } catch (error) {
    if (serverError(error) === undefined) throw error;
    return undefined;
  }
}
