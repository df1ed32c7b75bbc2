/**
 * Takes a server out of offline mode, in case its init_file failed before doing so, and removes that file.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { OfflineModePort } from '../tasks/recover-from-failed-init-file.ts';
import type { PodContext } from './shared-dependencies.ts';

const READ_ONLY = 'SET GLOBAL super_read_only = @@global.super_read_only OR @@global.offline_mode; ';

export function offlineModePort({ server, folders }: PodContext): OfflineModePort {
  const initFile = join(folders.run, 'accounts.sql');
  return {
    hasInitFile: () => existsSync(initFile),
    async leaveOfflineMode(mustBeReadOnly) {
      await server.results(`${mustBeReadOnly ? READ_ONLY : ''}SET GLOBAL offline_mode = OFF`);
    },
    removeInitFile: () => rmSync(initFile, { force: true }),
  };
}
