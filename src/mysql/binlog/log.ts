/** Reads the binary log of one member, as a replica does. */
import { randomInt } from 'node:crypto';
import { addAbortSignal } from 'node:stream';
import type { GtidSet } from '../gtid.ts';
import { sessionOptionsOf, type Target } from '../sql/connect.ts';
import { Session } from '../sql/session.ts';
import { eventsIn } from './answers.ts';
import { dumpRequest } from './request.ts';
import { spokenOn } from './timeout.ts';

/** The server ends an earlier reader with the same id, so each takes another one. Members have small ones. */
const SERVER_IDS = [2 ** 31, 2 ** 32] as const;
/** Milliseconds. A server that looks for the first event reads a gigabyte of its log in a few seconds. */
const SILENCE = 30_000;

/**
 * The events of all logs with transactions that `have` lacks, without those transactions that it has, up to the end that the log has now. The
 * connection ends with the last event, or when no more of them are asked for.
 */
export async function* eventsOf(target: Target, have: GtidSet, signal: AbortSignal): AsyncGenerator<Buffer> {
  using server = await Session.open({ ...sessionOptionsOf(target, signal), timeout: SILENCE });
  const { socket } = server.driver;
  try {
    addAbortSignal(signal, socket);
    // a reader that does not say that it knows checksums is refused. Before 8.0.26, servers know only the second name
    await server.query("SET @source_binlog_checksum = 'CRC32', @master_binlog_checksum = 'CRC32'");
    // from here on, the driver sees nothing of what comes
    socket.removeAllListeners('data');
    socket.write(dumpRequest(have, randomInt(...SERVER_IDS)));
    yield* eventsIn(spokenOn(socket, SILENCE));
  } finally {
    // a server that is busy sending does not listen to a goodbye
    socket.destroy();
  }
}
