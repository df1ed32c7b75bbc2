/** What the operator and the agent tell each other about a member's volume. */
import { type Codec, oneOf } from './codec.ts';

const purgePolicy = oneOf('always', 'default', 'never');

export interface StorageSettings {
  /** The size of the volume's claim. */
  readonly claimBytes: number;
  /** The share of the binary logs. */
  readonly binlogPercent: number;
  /** `default`: unless the server has a retention of the user's. */
  readonly purge: 'always' | 'default' | 'never';
  /** Whether the agent sets max_binlog_size. */
  readonly sizesBinlogs: boolean;
  /** Whether the agent sets innodb_max_undo_log_size. */
  readonly sizesUndo: boolean;
}

/** The key `storage` of the ConfigMap. */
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
  /** The size that the percentages refer to. */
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

/** Why binary logs stay that are due. */
export type Held = 'retention' | 'archive' | 'recovery' | 'version' | 'refused';

export const held: Codec<Held> = oneOf('retention', 'archive', 'recovery', 'version', 'refused');
