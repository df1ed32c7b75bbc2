/** Reads the progress and the result of a search from the log of its container. */
import type { ContainerStateTerminated } from 'kubernetes-types/core/v1.d.ts';
import type { History, HistoryLine } from '../../api/history.ts';
import { CommandError } from '../client/kubectl.ts';
import { printable } from '../client/printable.ts';
import { describeExit, jsonLinesOf } from '../job/log-lines.ts';

export const progressIn = (log: string): string | undefined =>
  jsonLinesOf<HistoryLine>(log).findLast((line) => 'progress' in line)?.progress;

/**
 * Returns the result of a finished search. Throws CommandError if the search has failed or if any line of the
 * result is missing, because a shorter list could hide the transaction that the user is looking for.
 */
export function resultIn(log: string, { exitCode, reason }: ContainerStateTerminated): History {
  const lines = jsonLinesOf<HistoryLine>(log);
  const failure = lines.find((line) => 'error' in line);
  if (failure) throw new CommandError(`the search failed: ${printable(failure.error)}`);
  if (/^unknown command "history"/m.test(log))
    throw new CommandError(
      "the operator's image is too old to search the binary log. Upgrade the operator, or pass a newer image with --image",
    );
  if (reason === 'OOMKilled')
    throw new CommandError(
      'the search ran out of memory. Lower --limit, or raise spec.jobPodTemplate.resources',
    );
  if (exitCode !== 0) throw new CommandError(describeExit('the search', exitCode, log));
  const transactions = lines.flatMap((line) => ('transaction' in line ? [line.transaction] : []));
  const end = lines.find((line) => 'end' in line)?.end;
  if (end?.count !== transactions.length)
    throw new CommandError(
      "the result is incomplete, because the log of the search's pod was cut off or rotated. Try again with a lower --limit",
    );
  const { count: _, ...coverage } = end;
  return { transactions, ...coverage };
}
