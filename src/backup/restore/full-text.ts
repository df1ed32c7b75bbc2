/** Lays the rebuild of a restore's full-text indexes on the volume, between the two runs of adopt.sh. A backup is a clone, so they may lack rows. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Listing, listingIn } from '../../mysql/full-text/listing.ts';
import { REBUILD_SESSION, rebuildOf } from '../../mysql/full-text/rebuild.ts';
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

const TOKEN_SIZES = /^(?:loose[_-])?(?:innodb_ft_m(?:in|ax)|ngram)_token_size\b.*/gm;

const textIn = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');

export function layFullTextRebuild(
  { volume, config }: Places,
  { clock, say }: Pick<Job, 'clock' | 'say'>,
): void {
  const at = (path: string) => join(volume, path);
  const { lastSpace, tables } = listingIn(textIn(at(SHARED.fullTextTables)));
  if (tables.length === 0 || !existsSync(at(SHARED.copy))) return;
  // by this, the status names what has not been rebuilt in the end
  const noted = recovery.write({ at: clock().getTime() / 1_000, lastSpace });
  writeFileSync(join(at(SHARED.copy), RECOVERY_FILE), noted);
  if (existsSync(at(SHARED.fullTextRebuild))) {
    say('an earlier run has ended in the rebuild of the full-text indexes, so this one goes without it');
    writeFileSync(at(SHARED.fullTextRebuild), '');
    return;
  }
  // the later ones win: an index keeps the words that it had
  const settings = [join(config, 'my.cnf'), join(at(SHARED.settings), 'static.cnf')].flatMap(
    (file) => textIn(file).match(TOKEN_SIZES) ?? [],
  );
  // the words are sorted there, and the node's disk may be too small
  writeFileSync(at(SHARED.fullTextSettings), [...settings, `tmpdir = ${at('job')}`, ''].join('\n'));
  writeFileSync(at(SHARED.fullTextRebuild), scriptFor(tables));
}

function scriptFor(tables: Listing['tables']): string {
  const statements = tables.flatMap((table, index) => {
    const rebuild = rebuildOf(table, table.definition);
    if (!rebuild) return [];
    const progress = `rebuilding the full-text indexes of ${shownTable(table)} (${index + 1} of ${tables.length})`;
    return [`SELECT ${quoteBytes(progress)}`, ...[rebuild.search, ...rebuild.changes].flatMap(prepared)];
  });
  return ['SET GLOBAL super_read_only = OFF', REBUILD_SESSION, ...statements, ''].join(';\n');
}
