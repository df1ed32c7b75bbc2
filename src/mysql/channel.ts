/** The replication channel of a follower. The agent of its primary runs it, and publishes how it is (scripts/follow.sh). */
import { serverError } from './failure.ts';
import { nameFromHex } from './hex-name.ts';
import type { MemberAnswer } from './members.ts';
import type { Session } from './session.ts';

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

export interface Channel {
  readonly state: (typeof STATES)[number];
  /** MySQL's error number, and for the applier the transaction. Empty where the state has none. */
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

/** Undefined until the agent has looked. */
export function channelOf(answer: MemberAnswer | undefined): Channel | undefined {
  const [, word, error = '', gtid = '', lag, caughtUp, awaited, accounts = ''] =
    /^([a-z]+)(?::(\d+):([\w:-]*))? (\d+) (\d{1,10}|-) (\S+) (\S+)$/.exec(answer?.agent?.follow ?? '') ?? [];
  const state = STATES.find((one) => one === word);
  return (
    state && {
      state,
      error,
      gtid,
      lagSeconds: Number(lag),
      caughtUpAt: caughtUp === '-' ? undefined : new Date(Number(caughtUp) * 1_000),
      awaited: AWAITED.find((one) => one === awaited),
      differingAccounts: accounts === '-' ? [] : accounts.split(',').slice(0, 5).map(accountFromHex),
    }
  );
}

const accountFromHex = (hex: string): string => nameFromHex(hex).replace(/^`|`$/g, '');

/** ER_REPLICA_CHANNEL_DOES_NOT_EXIST */
const NO_CHANNEL = 3074;

/** A group refuses a switchover while its primary replicates (error 3910). Until this session ends, its lock keeps the agent from starting again. */
export async function holdChannel({ server }: Session): Promise<void> {
  await server.query("DO GET_LOCK('mysql_operator.follow', 5)");
  await server.query("STOP REPLICA FOR CHANNEL 'follow'").catch((error: unknown) => {
    if (serverError(error) !== NO_CHANNEL) throw error;
  });
}
