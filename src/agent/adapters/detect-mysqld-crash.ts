/**
 * Distinguishes a crash of mysqld from a shutdown, using a hard link to the pid file. A shutdown removes the
 * pid file, whereas a start after a crash overwrites it in place, so the link count differs. This needs no
 * help from the pod's scripts, and works even if the agent was not running at the time.
 */
import { linkSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { CrashesPort } from '../tasks/report-mysqld-crashes.ts';
import type { PodContext } from './shared-dependencies.ts';

const PID = 'mysqld.pid';
const LINK = 'agent/watched.pid';

/**
 * Keeps the running server's exit from counting as a crash. Crashes are detected through a hard link to the
 * pid file, which this removes.
 */
export const disarmCrashDetection = ({ folders }: PodContext): void =>
  rmSync(join(folders.run, LINK), { force: true });

export function crashesPort(pod: PodContext): CrashesPort {
  const { run } = pod.folders;
  const stat = (name: string) => statSync(join(run, name), { throwIfNoEntry: false });
  return {
    startedAt: () => stat(PID)?.mtimeMs,
    watch() {
      disarmCrashDetection(pod);
      linkSync(join(run, PID), join(run, LINK));
    },
    hasCrashed: () => stat(LINK)?.nlink === 2,
    lastOomKillAt: () => stat('oom-killed')?.mtimeMs,
  };
}
