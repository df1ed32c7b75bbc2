/** Defines the values that the reconciler and the agent exchange about a member's volume. */
import { type Codec, oneOf } from './agent-value-codecs.ts';

const purgePolicy = oneOf('always', 'default', 'never');

export interface StorageSettings {
  /** The size of the member's PersistentVolumeClaim. */
  readonly claimBytes: number;
  /** The percentage of the volume that binary logs may use. */
  readonly binlogPercent: number;
  /**
   * Whether the agent purges binary logs beyond `binlogPercent`. With `default` it does, unless the user has
   * configured a retention on the server.
   */
  readonly purge: 'always' | 'default' | 'never';
  /** True if the agent manages max_binlog_size. */
  readonly sizesBinlogs: boolean;
  /** True if the agent manages innodb_max_undo_log_size. */
  readonly sizesUndo: boolean;
}

/** The format of the ConfigMap key `storage`. */
export const storageSettingsLine: Codec<StorageSettings> = {
  write: ({ claimBytes, binlogPercent, purge, sizesBinlogs, sizesUndo }) =>
    [claimBytes, binlogPercent, purge, sizesBinlogs ? 'auto' : 'own', sizesUndo ? 'auto' : 'own'].join(' '),
  read(text) {
    const [, claim, percent, policy = '', binlogs, undo] = /^(\d+) (\d+) (\w+) (\w+) (\w+)/.exec(text) ?? [];
    const purge = purgePolicy.read(policy);
    return (
      purge && {
        claimBytes: Number(claim),
        binlogPercent: Number(percent),
        purge,
        sizesBinlogs: binlogs === 'auto',
        sizesUndo: undo === 'auto',
      }
    );
  },
};

export interface VolumeUsage {
  /** The size of the volume, to which the percentages refer. */
  readonly bytes: number;
  readonly usedPercent: number;
  readonly binlogPercent: number;
}

export const volumeUsage: Codec<VolumeUsage> = {
  write: ({ bytes, usedPercent, binlogPercent }) => `${bytes} ${usedPercent} ${binlogPercent}`,
  read(text) {
    const [, bytes, used, binlog] = /^(\d+) (\d{1,3}) (\d{1,3})$/.exec(text) ?? [];
    if (bytes === undefined) return undefined;
    return { bytes: Number(bytes), usedPercent: Number(used), binlogPercent: Number(binlog) };
  },
};

/** The reason why the agent keeps binary logs that are due to be purged. */
export type BinlogHoldReason = 'retention' | 'archive' | 'recovery' | 'version' | 'refused';

export const binlogHoldReasonCodec: Codec<BinlogHoldReason> = oneOf(
  'retention',
  'archive',
  'recovery',
  'version',
  'refused',
);

/** The key that the ConfigMap has while a member outside the group needs the others' binary logs. */
export const KEEP_BINLOGS_KEY = 'keep-binlogs';
