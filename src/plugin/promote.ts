/** `kubectl mysql promote`: asks for the promotion of a follower, shows what that waits for, and ends when the Mysql is writable. */
import { conditionOf, isPromoted, type Mysql } from '../api/mysql.ts';
import { type Kubectl, Trouble } from './kubectl.ts';
import { stateMessageOf, waitFor } from './wait.ts';

/** Seconds. It waits for a person to fence the source. */
const LONGEST = 24 * 3_600;

/** Resolves with the report for the user. */
export async function promote(kubectl: Kubectl, name: string): Promise<string> {
  const read = (): Promise<Mysql> => kubectl.json<Mysql>('get', 'mysql', name);
  const mysql = await read();
  const { follow, readOnly, paused } = mysql.spec;
  if (!follow)
    throw new Trouble(
      `${name} has no spec.follow, so there is nothing to promote. To choose its primary: ${kubectl.typed(`kubectl mysql primary ${name} POD`)}`,
    );
  if (readOnly || paused)
    throw new Trouble(
      `${name} has spec.${readOnly ? 'readOnly' : 'paused'}, and would not become writable: remove that first`,
    );
  if (!isPromoted(mysql)) {
    await kubectl.patchSpec(name, { follow: { promote: true } });
    console.error(
      'The promotion goes on when you press Ctrl-C. To call it off, set spec.follow.promote to false',
    );
  }
  const { status } = await waitFor({
    read,
    seconds: LONGEST,
    isDone: (live) =>
      isPromoted(live) && conditionOf(live.status, 'Available')?.reason === 'PrimaryWritable'
        ? live
        : undefined,
    // the message of an older spec would mislead
    says: (live) =>
      live.status?.observedGeneration === live.metadata.generation ? stateMessageOf(live) : '',
  });
  const accounts = status?.follow?.differingAccounts;
  return `${name} is promoted: ${status?.primary} accepts writes.${accounts ? ` These accounts differed on the source: ${accounts.join(', ')}.` : ''}`;
}
