/**
 * The manifest, a JSON document that describes one backup. It is written last, so a folder without a manifest
 * is not a backup.
 */
import type { ReplaySettings } from '../../mysql/config/read-binlog-replay-settings.ts';
import { isRecord } from '../../util/is-record.ts';
import {
  type Check,
  isEncryption,
  isHash,
  isLength,
  isNonEmptyText,
  isText,
  isTime,
  isVersion,
  matches,
  parserOf,
} from './validate-json-document.ts';

/** The longest time that a backup can take, in milliseconds, which bounds its Job's deadline. */
export const MAX_BACKUP_DURATION_MS = 14 * 24 * 3_600_000;

export interface StoredChunk {
  /** The name of the object in the backup's folder. */
  readonly key: string;
  /** `bytes` and `sha256` describe the stored object, after compression and any encryption. */
  readonly bytes: number;
  readonly sha256: string;
}

export interface Manifest {
  readonly format: 1;
  readonly name: string;
  /** The Mysql that was backed up, as `namespace/name`. */
  readonly cluster: string;
  /** The MySQL version of the server that wrote the data. */
  readonly server: string;
  /** The backup's timestamp. Every transaction in the backup was committed before it. */
  readonly time: string;
  readonly started: string;
  readonly seconds: number;
  readonly gtidExecuted: string;
  /**
   * The server variables that are fixed with the data directory. A server that opens the backup must have the
   * same values.
   */
  readonly fixed: Readonly<Record<string, string>>;
  /**
   * The server settings with which the binary log after this backup must be replayed.
   *
   * Legacy (data of 3b61ee4): Manifests of that release have no replay settings, and its readers ignore them,
   * so the field is optional.
   */
  readonly settings?: ReplaySettings;
  /**
   * The number of non-InnoDB tables whose rows the backup lacks. Their names are omitted because a manifest
   * is not encrypted.
   */
  readonly tablesLeftOut?: number;
  /** The total size of the data files, uncompressed. */
  readonly dataBytes: number;
  /** The total size of the stored objects. */
  readonly bytes: number;
  /** The fingerprint of the encryption key. Absent if the backup is not encrypted. */
  readonly encryption?: { readonly key: string };
  /** The objects that together hold the backup's tar stream, in order. */
  readonly objects: readonly StoredChunk[];
}

export const formatManifest = (manifest: Manifest): string => `${JSON.stringify(manifest, undefined, 2)}\n`;

/**
 * Validates an object name. Slashes are refused, so that a manifest cannot point to objects of another
 * backup.
 */
const isKey = matches(/^[\w-][\w.-]*$/);
const isChunk: Check = (value) =>
  isRecord(value) && isKey(value.key) && isLength(value.bytes) && isHash(value.sha256);

const isTexts: Check = (value) => isRecord(value) && Object.values(value).every(isText);

const isZone: Check = (value) =>
  isRecord(value) &&
  '0' in value &&
  Object.entries(value).every(
    ([from, offset]) =>
      /^\d+$/.test(from) &&
      Number(from) < 2 ** 31 &&
      Number.isInteger(offset) &&
      Math.abs(Number(offset)) < 2 ** 31,
  );
const isSettings: Check = (value) =>
  value === undefined ||
  (isRecord(value) && isNonEmptyText(value.digest) && isTexts(value.variables) && isZone(value.systemZone));

/**
 * Parses a manifest, given the name of the backup's folder and the JSON text. Throws Permanent if the
 * manifest is invalid.
 */
export const parseManifest = parserOf<Manifest>('manifest', 'backup', {
  cluster: isNonEmptyText,
  server: isVersion,
  time: isTime,
  started: isTime,
  seconds: isLength,
  gtidExecuted: isText,
  fixed: isTexts,
  settings: isSettings,
  tablesLeftOut: (value) => value === undefined || isLength(value),
  dataBytes: isLength,
  bytes: isLength,
  encryption: isEncryption,
  objects: (value) => Array.isArray(value) && value.length > 0 && value.every(isChunk),
});
