/**
 * Defines the value in which the agent of a follower's primary publishes the state of the replication
 * channel.
 */
import type { Codec } from './agent-value-codecs.ts';
import { fromHex, toHex } from './hex.ts';

const STATES = [
  'starting',
  'running',
  'secret',
  'source',
  'identity',
  'timeline',
  'ahead',
  'channel',
  'receiver',
  'purged',
  'applier',
] as const;
const AWAITED = ['writable', 'replica', 'follower', 'member', 'moving', 'applying', 'channel'] as const;

export const MAX_DIFFERING_ACCOUNTS = 5;

export interface FollowerChannelStatus {
  readonly state: (typeof STATES)[number];
  /**
   * `error` is the MySQL error number, and `gtid` the transaction that fails to apply. Both are also reported
   * while the source is unreachable, and are empty if they do not apply to the state.
   */
  readonly error: string;
  readonly gtid: string;
  /** The replica lag behind the source, rounded down to one of a few steps. */
  readonly lagSeconds: number;
  /**
   * The time at which the follower was last caught up with its source. Set only while the channel is not
   * running.
   */
  readonly caughtUpAt: Date | undefined;
  /** What the promotion is waiting for. Undefined if the agent knows of no requested promotion. */
  readonly awaited: (typeof AWAITED)[number] | undefined;
  /** Up to five accounts that were created, dropped or given another password on the source. */
  readonly differingAccounts: readonly string[];
}

const LINE = /^([a-z]+)(?::(\d+):([\w:-]*))? (\d+) (\d{1,10}|-) (\S+) (\S+)$/;

/**
 * Decodes an account name and replaces its control characters, because it comes from the source server and
 * ends up in messages.
 */
const shownFromHex = (hex: string): string => fromHex(hex).replace(/\p{C}/gu, '?');

export const followerChannelStatusCodec: Codec<FollowerChannelStatus> = {
  write: ({ state, error, gtid, lagSeconds, caughtUpAt, awaited, differingAccounts }) =>
    [
      error ? `${state}:${error}:${gtid}` : state,
      lagSeconds,
      caughtUpAt ? Math.floor(caughtUpAt.getTime() / 1_000) : '-',
      awaited ?? '-',
      differingAccounts.map(toHex).join(',') || '-',
    ].join(' '),

  read(text) {
    const [, word, error = '', gtid = '', lag, caughtUp, awaited, accounts = ''] = LINE.exec(text) ?? [];
    const state = STATES.find((one) => one === word);
    return (
      state && {
        state,
        error,
        gtid,
        lagSeconds: Number(lag),
        caughtUpAt: caughtUp === '-' ? undefined : new Date(Number(caughtUp) * 1_000),
        awaited: AWAITED.find((one) => one === awaited),
        differingAccounts:
          accounts === '-' ? [] : accounts.split(',').slice(0, MAX_DIFFERING_ACCOUNTS).map(shownFromHex),
      }
    );
  },
};
