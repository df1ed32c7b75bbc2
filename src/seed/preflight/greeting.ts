/** The version that a server tells before TLS and the login (MySQL source documentation, Protocol::HandshakeV10). */
import { connect } from 'node:net';

const TIMEOUT_MS = 3_000;
const HEADER_BYTES = 4;
const PROTOCOL = 10;
/** Of the header, the protocol and a version. */
const MOST_BYTES = 128;

/** Undefined while it is incomplete, and for anything but a greeting. */
export function versionInGreeting(bytes: Buffer): string | undefined {
  if (bytes[HEADER_BYTES] !== PROTOCOL) return undefined;
  const text = bytes.toString('latin1', HEADER_BYTES + 1, MOST_BYTES);
  // MariaDB before 11 puts 5.5.5 before its version, for old replicas
  return /^(?:5\.5\.5-(?=\d+\.\d))?(\d[ -~]*)\0/.exec(text)?.[1];
}

/** Undefined when it tells none. */
export async function readGreeting(host: string, port: number): Promise<string | undefined> {
  let bytes = Buffer.alloc(0);
  try {
    for await (const chunk of connect({ host, port, signal: AbortSignal.timeout(TIMEOUT_MS) })) {
      bytes = Buffer.concat([bytes, chunk]);
      if (versionInGreeting(bytes) !== undefined || bytes.length >= MOST_BYTES) break;
    }
  } catch {
    // the caller has the error of its own connection to tell
  }
  return versionInGreeting(bytes);
}
