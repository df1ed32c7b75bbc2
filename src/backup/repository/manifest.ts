/** What a backup says about itself. The manifest is written last: a folder without one is no backup. */
import type { ReplaySettings } from '../../mysql/config/replay-settings.ts';
import { isRecord } from '../../util/is-record.ts';
import {
  type Check,
  isEncryption,
  isFilled,
  isHash,
  isLength,
  isText,
  isTime,
  isVersion,
  matches,
  parserOf,
} from './document.ts';

export interface StoredChunk {
  /** Name of the object in the backup's folder. */
  readonly key: string;
  /** Length and hash of the object as it is stored: compressed, and encrypted when there is a key. */
  readonly bytes: number;
  readonly sha256: string;
}

export interface Manifest {
  readonly format: 1;
  readonly name: string;
  /** `namespace/name`. */
  readonly cluster: string;
  /** Version of the server that wrote the data. */
  readonly server: string;
  /** All that the backup holds was committed before this moment. */
  readonly time: string;
  readonly started: string;
  readonly seconds: number;
  readonly gtidExecuted: string;
  /** The variables that must be the same for a server that opens the data. */
  readonly fixed: Readonly<Record<string, string>>;
  /** With which the log after it is to be replayed. Absent from backups of earlier releases, whose readers pass over it. */
  readonly settings?: ReplaySettings;
  /** How many tables it has without their rows. Not their names: a manifest is not encrypted. */
  readonly tablesLeftOut?: number;
  /** Length of all files together. */
  readonly dataBytes: number;
  /** Length of all objects together. */
  readonly bytes: number;
  /** The fingerprint of the key. Absent: not encrypted. */
  readonly encryption?: { readonly key: string };
  /** The chunks of one tar stream, in their order. */
  readonly objects: readonly StoredChunk[];
}

export const formatManifest = (manifest: Manifest): string => `${JSON.stringify(manifest, undefined, 2)}\n`;

/** Without a slash: a manifest must not lead to objects of another backup. */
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
  (isRecord(value) && isFilled(value.digest) && isTexts(value.variables) && isZone(value.systemZone));

/** Called with the name of the folder in which the text lies. Throws Permanent. */
export const parseManifest = parserOf<Manifest>('manifest', 'backup', {
  cluster: isFilled,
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
