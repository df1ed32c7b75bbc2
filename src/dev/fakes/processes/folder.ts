import { tmpdir } from 'node:os';

/** The path of a socket has at most 107 bytes, and a pod needs most of them. */
const MAX_PATH_CHARS = 24;

/** Where the folders of pods go: the system's temporary folder, unless its path is too long, as on macOS. */
export const podsFolder = (): string => (tmpdir().length > MAX_PATH_CHARS ? '/tmp' : tmpdir());
