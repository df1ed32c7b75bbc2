/** `kubectl mysql promote`: asks for the promotion of a follower, shows what that waits for, and ends when the Mysql is writable. */
import { conditionOf, isPromoted, type Mysql } from '../api/mysql.ts';
import { ANNOTATION, NOT_COMPARED } from '../api/names.ts';
import { acceptedDifferences, isToBePromoted, remarksAfterPromotion } from '../api/promotion.ts';
import { recordedRequest, unusedValue } from '../api/requests.ts';
import { CommandError, type Kubectl } from './client/kubectl.ts';
import { isCurrent, obstacleInComparison, obstacleInSpec, obstacleInState } from './promote-obstacles.ts';
import { stateMessageOf, waitFor } from './wait.ts';

/** Seconds. It waits for the comparison, and for a person to fence the source. */
const PROMOTION_TIMEOUT_SECONDS = 24 * 3_600;
/** Seconds, as in crds/mysql.yaml. */
const LONGEST_QUIET = 3_600;

export interface PromoteOptions {
  /** The id of the differences that the status names, or `not-compared`. */
  readonly accept?: string | undefined;
  /** Seconds, as typed. */
  readonly writersStopped?: string | undefined;
}

type Cluster = Pick<Kubectl, 'json' | 'text' | 'typed'>;

/** Resolves with the report for the user. */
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
        'Removed the earlier writersStoppedSeconds. Once they are stopped, use --writers-stopped',
      );
    console.error(
      'The promotion stays asked for when this command ends. To call it off, set spec.follow.promote to false',
    );
  }
  const { status } = await waitFor({
    read,
    seconds: PROMOTION_TIMEOUT_SECONDS,
    isDone(live) {
      if (isPromoted(live) && conditionOf(live.status, 'Available')?.reason === 'PrimaryWritable')
        return live;
      if (!isPromoted(live) && !isToBePromoted(live)) refuse(`The promotion of ${name} was called off`);
      refuse(obstacleInSpec(live) ?? obstacleInState(live, typed) ?? obstacleInComparison(live, typed));
      return undefined;
    },
    // the message of an older spec would mislead
    says: (live) => (isCurrent(live) ? progressOf(live) : ''),
  });
  return `${name} is promoted: ${status?.primary} accepts writes.${remarksAfterPromotion(status?.follow)}`;
}

function refuse(obstacle: string | undefined): void {
  if (obstacle) throw new CommandError(obstacle);
}

/** As in a merge patch: undefined leaves a value, and null removes it. */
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
    !(/^\d+$/.test(writersStopped) && seconds >= 1 && seconds <= LONGEST_QUIET)
  )
    refuse(`--writers-stopped takes seconds from 1 to ${LONGEST_QUIET}, not ${writersStopped}`);
  // what was said for a promotion that was called off does not hold for the next one: the writers may be back
  const withdrawn = (earlier: unknown) => (earlier && !spec.follow?.promote ? null : undefined);
  // to set the value of an ignored annotation again would change nothing
  const key = ANNOTATION.acceptDifferences;
  const isIgnored = recordedRequest(mysql, key)?.state === 'Ignored';
  const value = accept && isIgnored ? unusedValue(key, accept, status?.requests?.used) : accept;
  return {
    accept: value ?? withdrawn(acceptedDifferences(mysql)),
    writersStoppedSeconds: writersStopped ? seconds : withdrawn(spec.follow?.writersStoppedSeconds),
  };
}

const patchOf = ({ accept, writersStoppedSeconds }: Request): object => ({
  ...(accept !== undefined && { metadata: { annotations: { [ANNOTATION.acceptDifferences]: accept } } }),
  spec: { follow: { promote: true, writersStoppedSeconds } },
});

/** The comparison also goes on in a state that tells of something else. */
function progressOf(mysql: Mysql): string {
  const { state, percent } = mysql.status?.follow?.comparison ?? {};
  const isHidden = state === 'Comparing' && conditionOf(mysql.status, 'Ready')?.reason !== 'Promoting';
  return `${stateMessageOf(mysql)}${isHidden ? ` Comparing the rows: ${percent} %.` : ''}`;
}
