/**
 * `kubectl mysql promote`: requests the promotion of a follower, shows its progress, and exits when the Mysql
 * is writable.
 */

import { recordedRequest, withUnusedSuffix } from '../api/consent-annotations.ts';
import { acceptedDifferences, isToBePromoted, remarksAfterPromotion } from '../api/follower-promotion.ts';
import { conditionOf, isPromoted, type Mysql } from '../api/mysql.ts';
import { ANNOTATION, NOT_COMPARED } from '../api/object-names-labels-and-ports.ts';
import { CommandError, type Kubectl } from './client/kubectl.ts';
import { stateMessageOf, waitFor } from './client/poll-until-done.ts';
import {
  isGenerationObserved,
  obstacleInComparison,
  obstacleInSpec,
  obstacleInState,
} from './promote-obstacles.ts';

/**
 * The largest value of --writers-stopped. It equals the maximum of writersStoppedSeconds in crds/mysql.yaml.
 */
const MAX_WRITERS_STOPPED_SECONDS = 3_600;

export interface PromoteOptions {
  /**
   * The value of --accept: the id under which the status lists the differences to accept, or `not-compared`
   * to skip the comparison.
   */
  readonly accept?: string | undefined;
  /** The value of --writers-stopped: a number of seconds, not yet parsed. */
  readonly writersStopped?: string | undefined;
}

type Cluster = Pick<Kubectl, 'json' | 'text' | 'typed'>;

/** Requests the promotion, and waits until the Mysql is writable. Resolves with a summary to print. */
export async function promote(kubectl: Cluster, name: string, options: PromoteOptions = {}): Promise<string> {
  const read = (): Promise<Mysql> => kubectl.json<Mysql>('get', 'mysql', name);
  const typed = (command: string): string => kubectl.typed(command);
  const mysql = await read();
  if (!mysql.spec.follow)
    throw new CommandError(
      `${name} has no spec.follow, so there is nothing to promote. To choose its primary: ${typed(`kubectl mysql primary ${name} POD`)}`,
    );
  refuse(obstacleInSpec(mysql) ?? obstacleInState(mysql, typed));
  if (!isPromoted(mysql)) {
    const request = requestOf(mysql, options);
    await kubectl.text(['patch', 'mysql', name, '--type=merge', '-p', JSON.stringify(patchOf(request))]);
    if (request.accept === null)
      console.error(`Removed the earlier ${ANNOTATION.acceptDifferences}. To accept again, use --accept`);
    if (request.writersStoppedSeconds === null)
      console.error(
        'Removed the earlier writersStoppedSeconds. Once the writers are stopped, use --writers-stopped',
      );
    console.error(
      'The promotion stays requested after this command ends. To cancel it, set spec.follow.promote to false',
    );
  }
  const { status } = await waitFor({
    read,
    // The wait has no limit, because it includes the comparison of all rows, which can take days.
    seconds: Number.POSITIVE_INFINITY,
    isDone(live) {
      if (isPromoted(live) && conditionOf(live.status, 'Available')?.reason === 'PrimaryWritable')
        return live;
      if (!isPromoted(live) && !isToBePromoted(live)) refuse(`The promotion of ${name} was called off`);
      refuse(obstacleInSpec(live) ?? obstacleInState(live, typed) ?? obstacleInComparison(live, typed));
      return undefined;
    },
    // Print nothing until the status reflects the current spec, because an older message would mislead.
    progress: (live) => (isGenerationObserved(live) ? progressOf(live) : ''),
  });
  return `${name} is promoted: ${status?.primary} accepts writes.${remarksAfterPromotion(status?.follow)}`;
}

function refuse(obstacle: string | undefined): void {
  if (obstacle) throw new CommandError(obstacle);
}

/**
 * The values to patch into the Mysql for a promotion. As in a merge patch, undefined keeps a value and null
 * removes it.
 */
interface Request {
  readonly accept: string | null | undefined;
  readonly writersStoppedSeconds: number | null | undefined;
}

function requestOf(mysql: Mysql, { accept, writersStopped }: PromoteOptions): Request {
  const { spec, status, metadata } = mysql;
  const { name } = metadata;
  const id = status?.follow?.comparison?.id;
  if (accept !== undefined && accept !== NOT_COMPARED && accept !== id)
    refuse(
      `--accept ${accept} does not name what holds the promotion of ${name} now. Run the command without it to see that`,
    );
  const seconds = Number(writersStopped);
  if (
    writersStopped !== undefined &&
    !(/^\d+$/.test(writersStopped) && seconds >= 1 && seconds <= MAX_WRITERS_STOPPED_SECONDS)
  )
    refuse(`--writers-stopped takes seconds from 1 to ${MAX_WRITERS_STOPPED_SECONDS}, not ${writersStopped}`);
  // Clear the options that a cancelled promotion left behind, because applications may be writing to the
  // source again.
  const withdrawn = (earlier: unknown) => (earlier && !spec.follow?.promote ? null : undefined);
  // If the operator ignored the annotation, use a new value, because setting the same one again would have no
  // effect.
  const key = ANNOTATION.acceptDifferences;
  const isIgnored = recordedRequest(mysql, key)?.state === 'Ignored';
  const value = accept && isIgnored ? withUnusedSuffix(key, accept, status?.requests?.used) : accept;
  return {
    accept: value ?? withdrawn(acceptedDifferences(mysql)),
    writersStoppedSeconds: writersStopped ? seconds : withdrawn(spec.follow?.writersStoppedSeconds),
  };
}

const patchOf = ({ accept, writersStoppedSeconds }: Request): object => ({
  ...(accept !== undefined && { metadata: { annotations: { [ANNOTATION.acceptDifferences]: accept } } }),
  spec: { follow: { promote: true, writersStoppedSeconds } },
});

/**
 * Returns the progress message of a promotion. The row comparison also runs in states other than Promoting,
 * whose messages do not mention it, so its percentage is appended there.
 */
function progressOf(mysql: Mysql): string {
  const { state, percent } = mysql.status?.follow?.comparison ?? {};
  const isHidden = state === 'Comparing' && conditionOf(mysql.status, 'Ready')?.reason !== 'Promoting';
  return `${stateMessageOf(mysql)}${isHidden ? ` Comparing the rows: ${percent} %.` : ''}`;
}
