/**
 * mysqld removes its pid file in a shutdown, and overwrites the one that a crash has left. A hard link tells
 * the two apart, with the scripts of any release, and also when the agent was away.
 */
import { linkSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { CrashesPort } from '../tasks/crashes.ts';
import type { Pod } from './pod.ts';

const [PID, LINK] = ['mysqld.pid', 'agent/watched.pid'];

/** The end of the running server will not count as a crash. */
export const unwatchServer = ({ folders }: Pod): void => rmSync(join(folders.run, LINK), { force: true });

export function crashesPort(pod: Pod): CrashesPort {
  const { run } = pod.folders;
  const stat = (name: string) => statSync(join(run, name), { throwIfNoEntry: false });
  return {
    startedAt: () => stat(PID)?.mtimeMs,
    watch() {
      unwatchServer(pod);
      linkSync(join(run, PID), join(run, LINK));
    },
    hasCrashed: () => stat(LINK)?.nlink === 2,
    lastOomKillAt: () => stat('oom-killed')?.mtimeMs,
  };
}
