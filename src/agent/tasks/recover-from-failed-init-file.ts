/**
 * Recovers a server whose init_file (accounts.sh) stopped at an error, which leaves it writable and in
 * offline mode. The task makes it read-only, and then turns offline mode off.
 */
import type { Task } from './task-types.ts';

export interface OfflineModePort {
  /** Whether the init_file of the last start is still there. */
  hasInitFile(): boolean;
  leaveOfflineMode(mustBeReadOnly: boolean): Promise<void>;
  /** Deletes the init_file, because it contains passwords. */
  removeInitFile(): void;
}

export function recoveringFromFailedInitFile(port: OfflineModePort): Task {
  let checked: number | undefined;

  return async ({ state, connection }) => {
    if (state === 'DOWN' || connection === checked) return;
    if (port.hasInitFile()) {
      await port.leaveOfflineMode(state === 'OFFLINE');
      port.removeInitFile();
    }
    checked = connection;
  };
}
