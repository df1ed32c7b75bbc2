/** Notifies the operator when SQL has changed a setting that it judges (src/mysql/config/settings.ts). */
import type { Context, Task } from '../task.ts';

export interface SettingsPort {
  settingsDigest(): Promise<string>;
}

export function watchingSettings({ publish, notify, remembered }: Context, port: SettingsPort): Task {
  const last = remembered<string>('settings');

  return async ({ state, isFull }) => {
    if (state === 'DOWN' || !isFull) return;
    const digest = await port.settingsDigest();
    publish('settings', digest);
    // the first one of a pod is no news
    if ((last.get() ?? digest) !== digest) notify();
    last.set(digest);
  };
}
