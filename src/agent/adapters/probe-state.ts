/** Writes down the server's status for probe.sh and stop.sh, which a pod keeps when its agent is replaced: the format is fixed. */
import { closeSync, constants, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { Task } from '../tasks/task.ts';
import type { AgentSettings } from './settings.ts';

export function writingProbeState({ folders }: AgentSettings): Task {
  const path = join(folders.run, 'state');
  return ({ state, role = '-', unreachable, total }) => {
    const status = `${state} ${role} ${unreachable} ${total}`;
    // in place and always as long, so that a reader never finds the file empty
    const file = openSync(path, constants.O_WRONLY | constants.O_CREAT);
    try {
      writeSync(file, `${Math.floor(Date.now() / 1_000)} ${status.padEnd(40)}\n`);
    } finally {
      closeSync(file);
    }
  };
}
