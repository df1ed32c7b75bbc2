/**
 * The `backup full-text` step of a restore. It writes the SQL script and server options with which the next
 * step (adopt.sh) rebuilds the full-text indexes. They need a rebuild because a backup is made with CLONE,
 * after which such indexes may lack rows.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crashRecoveryCodec, RECOVERY_FILE } from '../../mysql/full-text/crash-recovery-file.ts';
import { parseTableListing } from '../../mysql/full-text/list-tables-during-restore.ts';
import { needsRebuild } from '../../mysql/full-text/rebuild-index-statements.ts';
import { type BackupJobContext, SHARED } from '../job/context-and-shared-paths.ts';
import { fullTextRebuildSql } from './full-text-rebuild-sql.ts';

export interface FullTextPaths {
  readonly volume: string;
  /** The folder where the members' ConfigMap is mounted. */
  readonly config: string;
}

const TOKENIZER_OPTIONS =
  /^(?:loose[_-])?(?:(?:innodb_ft_m(?:in|ax)|ngram)_token_size|innodb_ft_\w*stopword\w*)\b.*/gm;
/**
 * The maximum number of restore attempts that may start to rebuild the full-text indexes. Later attempts skip
 * the rebuild. Otherwise a rebuild that kills the server or the pod, as at a limit on memory or ephemeral
 * storage, would make the restore fail for ever.
 */
const MAX_ATTEMPTS = 2;

const textIn = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');

export function writeFullTextRebuild(
  { volume, config }: FullTextPaths,
  { clock, say }: Pick<BackupJobContext, 'clock' | 'say'>,
): void {
  const at = (path: string) => join(volume, path);
  rmSync(at(SHARED.fullTextRebuild), { force: true });
  const { lastSpace, tables } = parseTableListing(textIn(at(SHARED.fullTextTables)));
  if (tables.length === 0 || !existsSync(at(SHARED.copy))) return;
  // Record the highest tablespace id before the rebuild. A rebuilt index gets a higher id, so the Mysql's
  // status can later name the tables that were not rebuilt.
  const record = crashRecoveryCodec.write({ at: clock().getTime() / 1_000, lastSpace });
  writeFileSync(join(at(SHARED.copy), RECOVERY_FILE), record);
  const attempts = Number(textIn(at(SHARED.fullTextAttempts)));
  if (attempts >= MAX_ATTEMPTS) {
    say(
      `${attempts} attempts failed during the rebuild of the full-text indexes, so this one goes without it`,
    );
    return;
  }
  writeFileSync(at(SHARED.fullTextAttempts), `${attempts + 1}`);
  // The backup's token sizes and stopword settings come last and override my.cnf, so that each rebuilt index
  // contains the same words as the original.
  const settings = [join(config, 'my.cnf'), join(at(SHARED.settings), 'static.cnf')].flatMap(
    (file) => textIn(file).match(TOKENIZER_OPTIONS) ?? [],
  );
  // The script writes the list of skipped tables into the data directory.
  const fileAccess = `secure_file_priv = "${at(SHARED.copy)}"`;
  writeFileSync(at(SHARED.fullTextSettings), `${[...settings, fileAccess].join('\n')}\n`);
  writeFileSync(
    at(SHARED.fullTextRebuild),
    fullTextRebuildSql(tables.filter(({ definition }) => definition === '' || needsRebuild(definition))),
  );
}
