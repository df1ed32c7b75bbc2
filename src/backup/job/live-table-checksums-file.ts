/**
 * Reads and writes the file with the checksums of the live data, which the steps of a verification with
 * spec.backup.compareRows share on the volume.
 */
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { SHARED } from './context-and-shared-paths.ts';

export interface TableSum {
  readonly schema: string;
  readonly name: string;
  /**
   * The checksum of the table's column layout and rows. Undefined if backups do not contain its rows, or if
   * the table is `unreadable`.
   */
  readonly checksum: string | undefined;
  /** Why the server could not compute a checksum, for a table whose rows a backup does contain. */
  readonly unreadable?: string;
}

export interface Checksums {
  readonly time: string;
  /** The GTID set at which the checksums were taken. */
  readonly executed: string;
  readonly tables: readonly TableSum[];
  /** True if DDL changed a table while the checksums were taken. */
  readonly hadDdl: boolean;
}

/** The reason why a verification continues without comparing rows. */
export interface NotCompared {
  readonly why: string;
}

export async function writeChecksums(volume: string, checksums: Checksums | NotCompared): Promise<void> {
  const file = join(volume, SHARED.checksums);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, JSON.stringify(checksums));
}

/** Reads the checksums file. Returns undefined if this Job takes no checksums. */
export async function readChecksums(volume: string): Promise<Checksums | NotCompared | undefined> {
  const file = join(volume, SHARED.checksums);
  return existsSync(file) ? JSON.parse(await readFile(file, 'utf8')) : undefined;
}
