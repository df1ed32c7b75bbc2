/** Defines the values that the reconciler and the agent exchange to detect an idle Mysql for spec.sleep. */
import type { Codec } from './agent-value-codecs.ts';
import { fromHex, toHex } from './hex.ts';

export interface IdleSettings {
  readonly seconds: number;
  readonly ignoredUsers: readonly string[];
}

/** The format of the ConfigMap key `sleep`: the idle time in seconds, and then the ignored users in hex. */
export const idleSettingsLine: Codec<IdleSettings> = {
  write: ({ seconds, ignoredUsers }) => [seconds, ...ignoredUsers.map(toHex)].join(' '),
  read(text) {
    const [seconds, ...users] = text.split(' ');
    return Number(seconds) > 0 ? { seconds: Number(seconds), ignoredUsers: users.map(fromHex) } : undefined;
  },
};

const NAMELESS = ['local', 'lost', 'unknown'] as const;

/**
 * A reason why a member is not idle. It is either a user who has connected, or one of these:
 * - local: a session from inside the pod, or a running scheduled event
 * - lost: a user that performance_schema had no room to track
 * - unknown: performance_schema is off
 */
export type NotIdleReason = { readonly user: string } | (typeof NAMELESS)[number];

export const notIdleReasonsCodec: Codec<readonly NotIdleReason[]> = {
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
