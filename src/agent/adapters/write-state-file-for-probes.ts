/**
 * Writes the server's status to the file that probe.sh and stop.sh read. The format must not change, because
 * a pod keeps those scripts when its agent is replaced.
 */
import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { Task } from '../tasks/task-types.ts';
import type { AgentSettings } from './settings-from-env.ts';

export function writingProbeState({ folders }: AgentSettings): Task {
  const path = join(folders.run, 'state');
  return ({ state, role = '-', unreachable, total }) => {
    const status = `${state} ${role} ${unreachable} ${total}`;
    // Overwrite the file in place with a line of fixed length, so that a reader never finds it empty.
    const file = openSync(path, constants.O_WRONLY | constants.O_CREAT);
    try {
      writeSync(file, `${Math.floor(Date.now() / 1_000)} ${status.padEnd(40)}\n`);
    } finally {
      closeSync(file);
    }
  };
}
