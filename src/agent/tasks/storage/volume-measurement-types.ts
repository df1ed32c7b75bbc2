/** Describes one measurement of a member's volume and its binary logs. All sizes are in bytes. */

export const MIB = 2 ** 20;

export interface BinaryLog {
  readonly number: number;
  readonly size: number;
}

export interface FileSystem {
  /** The capacity without the blocks reserved for root, or 0 if the file system reports no size. */
  readonly size: number;
  readonly free: number;
}

export interface Volume extends FileSystem {
  /**
   * True if the volume is a directory in a larger file system, as with hostPath and NFS. `size` is then the
   * size of the volume claim.
   */
  readonly isShared: boolean;
  /** The binary logs, oldest first. The last one is the active log. */
  readonly logs: readonly BinaryLog[];
}

export function volumeOf({ size, free }: FileSystem, logs: readonly BinaryLog[], claim: number): Volume {
  // A file system that reports no size must not count as full.
  if (size <= 0) return { size: claim, free: claim, isShared: true, logs };
  const isShared = size > claim + claim / 10;
  return { size: isShared ? claim : size, free, isShared, logs };
}

export const sizeOf = (logs: readonly BinaryLog[]): number => logs.reduce((sum, { size }) => sum + size, 0);

export const newestOf = ({ logs }: Volume): number => logs.at(-1)?.number ?? 0;

export const percentOf = ({ size }: Volume, percent: number): number => Math.floor((size * percent) / 100);
