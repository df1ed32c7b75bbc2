/**
 * Polls a bootstrapping member until it takes writes. START GROUP_REPLICATION returns a whole second later
 * than that, so polling saves a second for a client that waits for a sleeping Mysql to wake.
 */
import type { Access, Member, Members } from '../../mysql/members-interface.ts';

export type Pause = (milliseconds: number) => Promise<unknown>;

const POLL_INTERVAL_MS = 50;

interface Polling {
  readonly members: Members;
  readonly access: Access;
  readonly pause: Pause;
}

/**
 * Resolves when `bootstrapping` has ended, or as soon as the member reports itself ONLINE and writable. That
 * report is only a hint, which the caller must confirm by querying all members.
 */
export async function pollBootstrapUntilWritable(
  member: Member,
  bootstrapping: Promise<unknown>,
  { members, access, pause }: Polling,
  signal: AbortSignal,
): Promise<void> {
  const hasEnded = bootstrapping.then(() => true);
  while (!(await Promise.race([hasEnded, pause(POLL_INTERVAL_MS).then(() => false)]))) {
    const [report] = await members.report([member], access, signal, {
      withoutEvidence: true,
      duringBootstrap: true,
    });
    if (report?.answered && report.state === 'ONLINE' && !report.superReadOnly) return;
  }
}
