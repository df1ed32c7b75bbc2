/**
 * Decides whether a restore fails, warns or stops early at an unsafe transaction: one whose replay may not
 * reproduce the original rows, such as IMPORT TABLESPACE.
 *
 * Legacy (data of 3b61ee4): Segment indexes of that release do not record unsafe transactions, so a restore
 * finds them in the binary log itself.
 */
import {
  describeUnsafeTransaction,
  lacksRows,
  type UnsafeTransaction,
} from '../../mysql/binlog/unsafe-to-replay.ts';
import type { BackupJobContext } from '../job/context-and-shared-paths.ts';
import { removeFolder } from '../repository/list-files-to-back-up.ts';
import type { Selection } from './cutoff.ts';
import type { RestorePlan } from './plan.ts';
import { notInLog } from './recovery-target-errors.ts';

export interface SafeLog {
  readonly selection: Selection;
  /** A warning to append to the restore's message. Empty if every transaction is safe to replay. */
  readonly warning: string;
  /** Set if the log lacks the rows of a transaction and spec.restore.allowMissingRows accepts that. */
  readonly hasMissingRows?: true;
}

/**
 * Writes the plan's binary log to `folder` through `writeLog`, and checks it for transactions whose replay
 * may not reproduce the original rows. Throws Permanent if rows would be missing, unless the user allows
 * that.
 *
 * A test restore (`verify`) stops before such a transaction instead of failing. The Mysql's Protected
 * condition already reports the problem, and clears when the next backup solves it. A failed verification
 * would still be reported after that backup.
 */
export async function writeSafeLog(
  plan: RestorePlan,
  writeLog: (plan: RestorePlan, onUnsafe: (unsafe: UnsafeTransaction) => void) => Promise<Selection>,
  folder: string,
  { settings, say }: Pick<BackupJobContext, 'settings' | 'say'>,
): Promise<SafeLog> {
  const first: { lacking?: UnsafeTransaction; doubtful?: UnsafeTransaction } = {};
  const selection = await writeLog(plan, (unsafe) => {
    first[lacksRows(unsafe) ? 'lacking' : 'doubtful'] ??= unsafe;
  });
  const { lacking, doubtful } = first;
  if (!lacking) return { selection, warning: doubtful ? warningOf(doubtful) : '' };
  if (settings.allowMissingRows)
    return {
      selection,
      hasMissingRows: true,
      warning: ` Rows are missing: transaction ${describeUnsafeTransaction(lacking)}. Changes that need a missing row are passed over.`,
    };
  if (!settings.verify) throw notInLog(plan.cutoff, plan.backup, lacking);
  say(`transaction ${describeUnsafeTransaction(lacking)}: the binary log is verified up to there`);
  await removeFolder(folder);
  return {
    selection: await writeLog({ ...plan, cutoff: { before: lacking.gtid } }, () => undefined),
    warning: '',
  };
}

const warningOf = (unsafe: UnsafeTransaction): string =>
  ` Rows may differ from the original: transaction ${describeUnsafeTransaction(unsafe)}. Check them, or restore from a later backup.`;
