/** How far a member's applier is behind, and what its agent does about that. */
import { isRecord } from '../../util/is-record.ts';
import { type Codec, json } from './codec.ts';

/** spec.replication. */
export interface ReplicationSettings {
  /** 0: no bound. */
  readonly maxLagSeconds: number;
  readonly applierGracePeriodSeconds: number;
}

export const DEFAULT_REPLICATION: ReplicationSettings = { maxLagSeconds: 60, applierGracePeriodSeconds: 30 };

/** In the ConfigMap, where the spec has the field. */
export const REPLICATION_KEY = 'replication';
export const replicationSettings: Codec<Partial<ReplicationSettings>> = json(() => true);

export const replicationSettingsIn = (text: string): ReplicationSettings => ({
  ...DEFAULT_REPLICATION,
  ...(text && replicationSettings.read(text)),
});

export interface Lag {
  /** Rounded down to a few steps, as each change wakes the function. */
  readonly seconds: number;
  /** It has passed maxLagSeconds, and has not recovered yet. */
  readonly isLagging?: true;
  /** For a person: the sessions that the applier waits for. */
  readonly blockedBy?: string;
}

export const lag: Codec<Lag> = json(
  ({ seconds, blockedBy = '' }) =>
    Number.isSafeInteger(seconds) && Number(seconds) >= 0 && typeof blockedBy === 'string',
);

export interface EndedBlockers {
  /** The last few times, the oldest first. `at` is milliseconds since the epoch. */
  readonly ended: readonly { readonly at: number; readonly sessions: string }[];
}

const LAST_DATE_MS = Date.UTC(9999, 0);
const isDate = (at: unknown): boolean => typeof at === 'number' && at > 0 && at < LAST_DATE_MS;

export const endedBlockers: Codec<EndedBlockers> = json(
  ({ ended }) =>
    Array.isArray(ended) &&
    ended.every((one) => isRecord(one) && isDate(one.at) && typeof one.sessions === 'string'),
);
