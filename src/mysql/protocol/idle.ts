/** What the operator and the agent tell each other for spec.sleep. */
import type { Codec } from './codec.ts';
import { fromHex, toHex } from './hex.ts';

export interface IdleSettings {
  readonly seconds: number;
  readonly ignoredUsers: readonly string[];
}

/** The key `sleep` of the ConfigMap. */
export const idleSettingsLine: Codec<IdleSettings> = {
  write: ({ seconds, ignoredUsers }) => [seconds, ...ignoredUsers.map(toHex)].join(' '),
  read(text) {
    const [seconds, ...users] = text.split(' ');
    return Number(seconds) > 0 ? { seconds: Number(seconds), ignoredUsers: users.map(fromHex) } : undefined;
  },
};

const NAMELESS = ['local', 'lost', 'unknown'] as const;

/**
 * What keeps a member from being idle.
 * - local: a session inside the pod, or a running event
 * - lost: a user for whom performance_schema had no room
 * - unknown: performance_schema is off
 */
export type Use = { readonly user: string } | (typeof NAMELESS)[number];

export const uses: Codec<readonly Use[]> = {
  write: (all) => all.map((use) => (typeof use === 'string' ? use : toHex(use.user))).join(' '),
  read(text) {
    const all = text
      .split(' ')
      .map((word) =>
        /^[0-9A-F]+$/i.test(word) ? { user: fromHex(word) } : NAMELESS.find((one) => one === word),
      );
    return all.every((use) => use !== undefined) ? all : undefined;
  },
};
