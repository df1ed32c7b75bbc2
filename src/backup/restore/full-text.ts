/**
 * Writes the script and options that rebuild a restore's full-text indexes, between the two runs of adopt.sh.
 * A backup is a clone, whose full-text indexes may lack rows.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RECOVERY_FILE, recovery } from '../../mysql/full-text/crash-recovery-file.ts';
import { listingIn } from '../../mysql/full-text/list-tables.ts';
import { needsRebuild } from '../../mysql/full-text/rebuild.ts';
import { type Job, SHARED } from '../job/job.ts';
import { scriptFor } from './full-text-script.ts';

export interface FullTextPaths {
  readonly volume: string;
  /** The folder where the members' ConfigMap is mounted. */
  readonly config: string;
}

const TOKENIZER_OPTIONS =
  /^(?:loose[_-])?(?:(?:innodb_ft_m(?:in|ax)|ngram)_token_size|innodb_ft_\w*stopword\w*)\b.*/gm;
/**
 * How many runs may begin the rebuild. Skipping a table does not help when its rebuild ends the server or the
 * pod, as at a limit on memory or ephemeral storage. After two such runs, the restore goes without a rebuild.
 */
const MAX_ATTEMPTS = 2;

const textIn = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');

export function writeFullTextRebuild(
  { volume, config }: FullTextPaths,
  { clock, say }: Pick<Job, 'clock' | 'say'>,
): void {
  const at = (path: string) => join(volume, path);
  rmSync(at(SHARED.fullTextRebuild), { force: true });
  const { lastSpace, tables } = listingIn(textIn(at(SHARED.fullTextTables)));
  if (tables.length === 0 || !existsSync(at(SHARED.copy))) return;
  // Write the recovery record, from which the status later names the tables that were not rebuilt.
  const record = recovery.write({ at: clock().getTime() / 1_000, lastSpace });
  writeFileSync(join(at(SHARED.copy), RECOVERY_FILE), record);
  const attempts = Number(textIn(at(SHARED.fullTextAttempts)));
  if (attempts >= MAX_ATTEMPTS) {
    say(
      `${attempts} attempts failed during the rebuild of the full-text indexes, so this one goes without it`,
    );
    return;
  }
  writeFileSync(at(SHARED.fullTextAttempts), `${attempts + 1}`);
  // The backup's settings come last and override my.cnf, so that each index keeps the words that it had.
  const settings = [join(config, 'my.cnf'), join(at(SHARED.settings), 'static.cnf')].flatMap(
    (file) => textIn(file).match(TOKENIZER_OPTIONS) ?? [],
  );
  // The script writes the list of skipped tables into the data directory.
  const fileAccess = `secure_file_priv = "${at(SHARED.copy)}"`;
  writeFileSync(at(SHARED.fullTextSettings), `${[...settings, fileAccess].join('\n')}\n`);
  writeFileSync(
    at(SHARED.fullTextRebuild),
    scriptFor(tables.filter(({ definition }) => definition === '' || needsRebuild(definition))),
  );
}
