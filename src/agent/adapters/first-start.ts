/** What the run folder shows of a pod's start. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { FirstStartPort } from '../tasks/first-start.ts';
import type { AgentSettings } from './settings.ts';

export const firstStartPort = ({ folders, socket }: AgentSettings): FirstStartPort => ({
  hasPredecessor: () => existsSync(join(folders.run, 'state')),
  hasSocket: () => existsSync(socket),
});
