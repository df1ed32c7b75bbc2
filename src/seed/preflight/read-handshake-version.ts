/**
 * Reads a server's version from its greeting, which is sent before TLS and login (MySQL source documentation,
 * Protocol::HandshakeV10).
 */
import { connect } from 'node:net';

const TIMEOUT_MS = 3_000;
const HEADER_BYTES = 4;
const PROTOCOL = 10;
/** How much of the greeting is read: enough for the packet header, the protocol byte and the version. */
const MAX_BYTES = 128;

/** Returns the version in a greeting, or undefined if the bytes are incomplete or not a greeting. */
export function versionInGreeting(bytes: Buffer): string | undefined {
  if (bytes[HEADER_BYTES] !== PROTOCOL) return undefined;
  const text = bytes.toString('latin1', HEADER_BYTES + 1, MAX_BYTES);
  // MariaDB before 11 prefixes its version with 5.5.5 for old replicas.
  return /^(?:5\.5\.5-(?=\d+\.\d))?(\d[ -~]*)\0/.exec(text)?.[1];
}

/** Connects to a server and returns the version in its greeting, or undefined if none arrives. */
export async function readGreeting(host: string, port: number): Promise<string | undefined> {
  let bytes = Buffer.alloc(0);
  try {
    for await (const chunk of connect({ host, port, signal: AbortSignal.timeout(TIMEOUT_MS) })) {
      bytes = Buffer.concat([bytes, chunk]);
      if (versionInGreeting(bytes) !== undefined || bytes.length >= MAX_BYTES) break;
    }
  } catch {
    // Ignore the error, because the caller reports that of its own connection.
  }
  return versionInGreeting(bytes);
}
