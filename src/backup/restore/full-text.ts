/** Lays the rebuild of a restore's full-text indexes on the volume, between the two runs of adopt.sh. A backup is a clone, so they may lack rows. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ListedTable, listingIn } from '../../mysql/full-text/listing.ts';
import {
  needsRebuild,
  REBUILD_SESSION,
  rebuildingIndexes,
  takingStopwords,
} from '../../mysql/full-text/rebuild.ts';
import { RECOVERY_FILE, recovery } from '../../mysql/full-text/recovery.ts';
import { shownTable } from '../../mysql/sql/catalog.ts';
import { prepared } from '../../mysql/sql/client-text.ts';
import { quoteBytes } from '../../mysql/sql/quote.ts';
import { type Job, SHARED } from '../job/job.ts';

export interface Places {
  readonly volume: string;
  /** The members' ConfigMap. */
  readonly config: string;
}

const OF_WORDS =
  /^(?:loose[_-])?(?:(?:innodb_ft_m(?:in|ax)|ngram)_token_size|innodb_ft_\w*stopword\w*)\b.*/gm;
/** One may end by an eviction. After two, the rebuild is the likely cause, and must not prevent the restore. */
const MOST_ATTEMPTS = 2;

const textIn = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');

export function layFullTextRebuild(
  { volume, config }: Places,
  { clock, say }: Pick<Job, 'clock' | 'say'>,
): void {
  const at = (path: string) => join(volume, path);
  rmSync(at(SHARED.fullTextRebuild), { force: true });
  const { lastSpace, tables } = listingIn(textIn(at(SHARED.fullTextTables)));
  if (tables.length === 0 || !existsSync(at(SHARED.copy))) return;
  // by this, the status names what has not been rebuilt in the end
  const noted = recovery.write({ at: clock().getTime() / 1_000, lastSpace });
  writeFileSync(join(at(SHARED.copy), RECOVERY_FILE), noted);
  const attempts = Number(textIn(at(SHARED.fullTextAttempts)));
  if (attempts >= MOST_ATTEMPTS) {
    say(`${attempts} runs have ended in the rebuild of the full-text indexes, so this one goes without it`);
    return;
  }
  writeFileSync(at(SHARED.fullTextAttempts), `${attempts + 1}`);
  // the later ones win: an index keeps the words that it had
  const settings = [join(config, 'my.cnf'), join(at(SHARED.settings), 'static.cnf')].flatMap(
    (file) => textIn(file).match(OF_WORDS) ?? [],
  );
  writeFileSync(at(SHARED.fullTextSettings), `${settings.join('\n')}\n`);
  writeFileSync(
    at(SHARED.fullTextRebuild),
    scriptFor(tables.filter(({ definition }) => needsRebuild(definition))),
  );
}

/** A table whose stopwords cannot be read, as with a very long name, gets those of the server. Such tables come first, while it has them. */
function scriptFor(tables: readonly ListedTable[]): string {
  const ordered = tables.toSorted((a, b) => Number(Boolean(a.stopwords)) - Number(Boolean(b.stopwords)));
  const statements = ordered.flatMap(({ definition, stopwords, ...table }, index) => [
    `SELECT ${quoteBytes(`rebuilding the full-text indexes of ${shownTable(table)} (${index + 1} of ${tables.length})`)}`,
    ...(stopwords ? ['SET GLOBAL innodb_ft_server_stopword_table = NULL', takingStopwords(stopwords)] : []),
    ...rebuildingIndexes(table, definition).flatMap(prepared),
  ]);
  return ['SET GLOBAL super_read_only = OFF', REBUILD_SESSION, ...statements, ''].join(';\n');
}
