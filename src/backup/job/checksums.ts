/** The checksums of the live data, which the steps of a verification with spec.backup.compareRows pass on in the volume. */
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { SHARED } from './job.ts';

export interface TableSum {
  readonly schema: string;
  readonly name: string;
  /** Of its columns and rows. Undefined: no restore brings its rows back. */
  readonly checksum: string | undefined;
  /** Why the server has made none of rows that a restore does bring back. */
  readonly unreadable?: string;
}

export interface Checksums {
  readonly time: string;
  /** GTID set. */
  readonly executed: string;
  readonly tables: readonly TableSum[];
  /** A table was changed by DDL while they were read. */
  readonly hadDdl: boolean;
}

/** The verification goes on without a comparison. */
export interface NotCompared {
  readonly why: string;
}

export async function writeChecksums(volume: string, checksums: Checksums | NotCompared): Promise<void> {
  const file = join(volume, SHARED.checksums);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, JSON.stringify(checksums));
}

/** Undefined: this Job takes none. */
export async function readChecksums(volume: string): Promise<Checksums | NotCompared | undefined> {
  const file = join(volume, SHARED.checksums);
  return existsSync(file) ? JSON.parse(await readFile(file, 'utf8')) : undefined;
}
