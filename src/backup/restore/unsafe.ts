/** What a restore does about transactions that are unsafe to replay. It looks into the log itself, because indexes of earlier releases do not tell. */
import { lacksRows, type Unsafe, whatItDid } from '../../mysql/binlog/unsafe.ts';
import type { Job } from '../job/job.ts';
import { removeFolder } from '../repository/data-directory.ts';
import type { Selection } from './cutoff.ts';
import type { RestorePlan } from './plan.ts';
import { notInLog } from './refusals.ts';

export interface SafeLog {
  readonly selection: Selection;
  /** To follow the words of what was restored. Empty: all of it is safe to replay. */
  readonly warning: string;
  /** The user has allowed it. */
  readonly hasMissingRows?: true;
}

/**
 * `lay`: lays the log of a choice in `folder`. Throws Permanent when rows would be missing, unless that is allowed. A verification ends before that transaction instead: the
 * condition Protected tells of it until the next backup, and a failed verification would stay beyond that.
 */
export async function safeLog(
  choice: RestorePlan,
  lay: (choice: RestorePlan, onUnsafe: (unsafe: Unsafe) => void) => Promise<Selection>,
  folder: string,
  { settings, say }: Pick<Job, 'settings' | 'say'>,
): Promise<SafeLog> {
  const first: { lacking?: Unsafe; doubtful?: Unsafe } = {};
  const selection = await lay(choice, (unsafe) => {
    first[lacksRows(unsafe) ? 'lacking' : 'doubtful'] ??= unsafe;
  });
  const { lacking, doubtful } = first;
  if (!lacking) return { selection, warning: doubtful ? warningOf(doubtful) : '' };
  if (settings.allowMissingRows)
    return {
      selection,
      hasMissingRows: true,
      warning: ` Rows are missing: transaction ${whatItDid(lacking)}. Changes that need a missing row are left out.`,
    };
  if (!settings.verify) throw notInLog(choice.cutoff, choice.backup, lacking);
  say(`transaction ${whatItDid(lacking)}: the binary log is verified up to there`);
  await removeFolder(folder);
  return {
    selection: await lay({ ...choice, cutoff: { before: lacking.gtid } }, () => undefined),
    warning: '',
  };
}

const warningOf = (unsafe: Unsafe): string =>
  ` Rows may differ from the original: transaction ${whatItDid(unsafe)}. Check them, or restore from a later backup.`;
