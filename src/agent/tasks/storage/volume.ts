/** A member's volume and its binary logs, as one measurement shows them. All sizes are bytes. */
export const MIB = 2 ** 20;

export interface BinaryLog {
  readonly number: number;
  readonly size: number;
}

export interface FileSystem {
  /** Without the blocks that only root may use. 0: it tells no size. */
  readonly size: number;
  readonly free: number;
}

export interface Volume extends FileSystem {
  /** It is a directory in a larger file system, as with hostPath and NFS. Then the size is that of the claim. */
  readonly isShared: boolean;
  /** Oldest first. The last one is open. */
  readonly logs: readonly BinaryLog[];
}

export function volumeOf({ size, free }: FileSystem, logs: readonly BinaryLog[], claim: number): Volume {
  // a file system that tells no size is not full
  if (size <= 0) return { size: claim, free: claim, isShared: true, logs };
  const isShared = size > claim + claim / 10;
  return { size: isShared ? claim : size, free, isShared, logs };
}

export const sizeOf = (logs: readonly BinaryLog[]): number => logs.reduce((sum, { size }) => sum + size, 0);

export const newestOf = ({ logs }: Volume): number => logs.at(-1)?.number ?? 0;

export const percentOf = ({ size }: Volume, percent: number): number => Math.floor((size * percent) / 100);
