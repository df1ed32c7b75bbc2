/** Checks whether an agent has already run in this pod, and whether mysqld has created its socket. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { FirstStartPort } from '../tasks/first-start.ts';
import type { AgentSettings } from './settings.ts';

export const firstStartPort = ({ folders, socket }: AgentSettings): FirstStartPort => ({
  hasPredecessor: () => existsSync(join(folders.run, 'state')),
  hasSocket: () => existsSync(socket),
});
