/** How the replication channel of a follower is, as the agent of its primary sees it. */
import type { Codec } from './codec.ts';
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

export interface Channel {
  readonly state: (typeof STATES)[number];
  /** MySQL's error number, and the transaction that fails, also while the source is away. Empty where the state has none. */
  readonly error: string;
  readonly gtid: string;
  /** Rounded down to a few steps. */
  readonly lagSeconds: number;
  /** When it last had all that the source had. Only while it does not run. */
  readonly caughtUpAt: Date | undefined;
  /** What the promotion waits for. Undefined: the agent knows of none. */
  readonly awaited: (typeof AWAITED)[number] | undefined;
  /** Up to five that are new, gone or have another password on the source. */
  readonly differingAccounts: readonly string[];
}

const LINE = /^([a-z]+)(?::(\d+):([\w:-]*))? (\d+) (\d{1,10}|-) (\S+) (\S+)$/;

/** The names are the source's, and go into messages. */
const shownFromHex = (hex: string): string => fromHex(hex).replace(/\p{C}/gu, '?');

export const follow: Codec<Channel> = {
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
