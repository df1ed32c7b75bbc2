/** Validates the GTIDs and the excluded tables on the command line of `kubectl mysql undo`. */
import { MAX_LIMIT } from '../../api/history.ts';
import type { UndoRequest, UndoTable } from '../../api/undo.ts';
import { count, formatGtidSet, type GtidSet, isGtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import { CommandError } from '../client/kubectl.ts';
import { parseQualifiedTable } from '../client/parse-table-name.ts';

const EXAMPLE = '3e11fa47-71ca-11e1-9e33-c80aa9429562';

/** Returns the request in a form that does not depend on spelling. Throws CommandError for bad input. */
export function parseRequest(args: readonly string[], exclude: readonly string[]): UndoRequest {
  // Split at white space, because parseGtidSet would drop it, and read `uuid:1 2` as `uuid:12`.
  const gtids = union(...args.flatMap((arg) => arg.match(/[^\s,]+/g) ?? ['']).map(gtidsOf));
  if (gtids.size === 0)
    throw new CommandError(
      `name the transactions to undo, as in kubectl mysql undo shop ${EXAMPLE}:23. kubectl mysql history lists them`,
    );
  if (count(gtids) > MAX_LIMIT)
    throw new CommandError(
      `an undo takes at most ${MAX_LIMIT} transactions, not ${count(gtids)}. After a dump, pass only its DDL, which kubectl mysql history --kind ddl lists. Otherwise undo the newest first, or use kubectl mysql restore --before`,
    );
  return { gtids: formatGtidSet(gtids), excluded: exclude.map(tableOf) };
}

function gtidsOf(text: string): GtidSet {
  if (text.endsWith('*'))
    throw new CommandError(
      `${text} cannot be undone: the * marks a GTID that may have been used for two transactions. Use kubectl mysql restore --at with a time just before it`,
    );
  const set = isGtidSet(text) ? parseGtidSet(text) : undefined;
  if (set?.size && [...set.values()].flat(2).every(Number.isSafeInteger)) return set;
  throw new CommandError(
    `"${text}" is no GTID such as ${EXAMPLE}:23, and no set such as ${EXAMPLE}:5-9. kubectl mysql history lists them`,
  );
}

function tableOf(text: string): UndoTable {
  const table = parseQualifiedTable(text);
  if (table) return table;
  throw new CommandError(
    `--exclude takes DATABASE.TABLE, not "${text}". Put a name with a dot in backquotes, as in 'shop.\`log.2026\`'`,
  );
}
