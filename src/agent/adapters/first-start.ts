/** Checks the run folder for an earlier agent's state file and for the server's socket. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { FirstStartPort } from '../tasks/first-start.ts';
import type { AgentSettings } from './settings.ts';

export const firstStartPort = ({ folders, socket }: AgentSettings): FirstStartPort => ({
  hasPredecessor: () => existsSync(join(folders.run, 'state')),
  hasSocket: () => existsSync(socket),
});
