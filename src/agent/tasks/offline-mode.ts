/** A server whose init_file has ended at an error is in offline mode and writable (accounts.sh). It is made read-only, then opened. */
import type { Task } from './task.ts';

export interface OfflineModePort {
  /** Whether the init_file of the last start is still there. */
  hasInitFile(): boolean;
  leaveOfflineMode(mustBeReadOnly: boolean): Promise<void>;
  /** It holds passwords. */
  removeInitFile(): void;
}

export function leavingOfflineMode(port: OfflineModePort): Task {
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
