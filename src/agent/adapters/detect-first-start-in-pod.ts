/** Checks whether an agent has already run in this pod, and whether mysqld has created its socket. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { FirstStartPort } from '../tasks/wait-for-first-mysqld-start.ts';
import type { AgentSettings } from './settings-from-env.ts';

export const firstStartPort = ({ folders, socket }: AgentSettings): FirstStartPort => ({
  hasPredecessor: () => existsSync(join(folders.run, 'state')),
  hasSocket: () => existsSync(socket),
});
