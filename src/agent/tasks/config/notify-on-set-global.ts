/**
 * Notifies the reconciler when a SET GLOBAL has changed one of the settings that it monitors
 * (src/mysql/config/read-safety-settings.ts).
 */
import type { Context, Task } from '../task-types.ts';

export interface SettingsPort {
  settingsDigest(): Promise<string>;
}

export function watchingSettings({ publish, notify, remembered }: Context, port: SettingsPort): Task {
  const last = remembered<string>('settings');

  return async ({ state, isFull }) => {
    if (state === 'DOWN' || !isFull) return;
    const digest = await port.settingsDigest();
    publish('settings', digest);
    // The first digest in a new pod is not a change, and causes no notification.
    if ((last.get() ?? digest) !== digest) notify();
    last.set(digest);
  };
}
