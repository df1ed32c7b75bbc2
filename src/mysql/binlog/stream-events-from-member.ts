/** Reads the binary log of one member, as a replica does. */

import { randomInt } from 'node:crypto';
import { addAbortSignal } from 'node:stream';
import type { GtidSet } from '../gtid.ts';
import { sessionOptionsOf, type Target } from '../sql/connect.ts';
import { Session } from '../sql/session.ts';
import { dumpRequest } from './dump-request.ts';
import { readWithIdleTimeout } from './idle-timeout.ts';
import { eventsIn } from './parse-binlog-dump-response.ts';

/**
 * The range from which each dump draws a random server_id, because the server disconnects an earlier reader
 * with the same id. The ids of members are below this range.
 */
const SERVER_IDS = [2 ** 31, 2 ** 32] as const;
/**
 * How long to wait for data from the server, in milliseconds. A server sends nothing while it searches for
 * the first event, but it scans a gigabyte of its log in a few seconds.
 */
const IDLE_TIMEOUT_MS = 30_000;

/**
 * Yields the member's binlog events up to the current end of its log, skipping the transactions in `have`.
 * The connection closes after the last event, or when the caller stops iterating.
 */
export async function* streamBinlogEvents(
  target: Target,
  have: GtidSet,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  using server = await Session.open({ ...sessionOptionsOf(target, signal), timeout: IDLE_TIMEOUT_MS });
  yield* dumpOn(server, have, signal);
}

/** The interval at which a server that has no new transactions shows that it is alive. */
const HEARTBEAT_NANOSECONDS = 1e9;

/**
 * Turns a session into a dump of the transactions that are not in `have`. With `waits`, it does not end with
 * the log, and has heartbeat events between the transactions.
 */
export async function* dumpOn(
  server: Session,
  have: GtidSet,
  signal: AbortSignal,
  waits = false,
): AsyncGenerator<Buffer> {
  const { socket } = server.driver;
  try {
    addAbortSignal(signal, socket);
    // The server rejects a reader that has not declared support for checksums. Servers before 8.0.26 know
    // only @master_binlog_checksum.
    await server.query("SET @source_binlog_checksum = 'CRC32', @master_binlog_checksum = 'CRC32'");
    if (waits)
      await server.query(
        `SET @source_heartbeat_period = ${HEARTBEAT_NANOSECONDS}, @master_heartbeat_period = ${HEARTBEAT_NANOSECONDS}`,
      );
    // Detach the driver from the socket, so that the dump can be read directly.
    socket.removeAllListeners('data');
    socket.write(dumpRequest(have, randomInt(...SERVER_IDS), waits));
    yield* eventsIn(readWithIdleTimeout(socket, IDLE_TIMEOUT_MS));
  } finally {
    // Destroy the socket, because a server that is busy sending would not read a COM_QUIT.
    socket.destroy();
  }
}
