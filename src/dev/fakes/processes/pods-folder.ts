/** Chooses the directory for the files of pods that run as local processes. */

import { tmpdir } from 'node:os';

/**
 * The longest usable path of the temporary directory. A Unix socket's path is limited to 107 bytes, and a
 * pod's own subdirectories need most of them.
 */
const MAX_PATH_CHARS = 24;

/**
 * Returns the parent of the pods' directories: the system's temporary directory, or /tmp if that path is too
 * long, as on macOS.
 */
export const podsFolder = (): string => (tmpdir().length > MAX_PATH_CHARS ? '/tmp' : tmpdir());
