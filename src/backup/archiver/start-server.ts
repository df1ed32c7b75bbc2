/** Wires the archiver to its dependencies and starts its HTTP server. */
import type { Logger } from 'pino';
import { SQL_PORT } from '../../api/object-names-labels-and-ports.ts';
import { BinlogDump } from '../../mysql/binlog/stream-from-member.ts';
import type { Member } from '../../mysql/members-interface.ts';
import { connectionDetailsOf } from '../../mysql/sql/connect.ts';
import type { ArchiveConfig } from '../../runtime/config.ts';
import { cloudEventPoster } from '../../runtime/event/post.ts';
import { NOTIFICATION } from '../../runtime/event/route-to-mysql.ts';
import { type RunningServer, startServer } from '../../runtime/server/start.ts';
import { type ArchiverPorts, archive } from './run.ts';

export interface ArchiveOptions
  extends Pick<ArchiverPorts, 'cluster' | 'members' | 'clock' | 'env' | 'open'> {
  readonly config: ArchiveConfig;
  readonly log: Logger;
  readonly host?: string;
  /** Reads a member's binary log. The default connects to the member's MySQL server. */
  readonly read?: ArchiverPorts['read'];
}

/** The timeout for connecting to a member, in milliseconds. */
const CONNECT_TIMEOUT_MS = 3_000;

/**
 * Returns a reader that streams a member's binary log over the replication protocol. `portOf` lets tests run
 * several servers on one host.
 */
export const memberBinlogReader =
  (portOf: (member: Member) => number = () => SQL_PORT): ArchiverPorts['read'] =>
  (member, access, have, limit, signal) => {
    const place = { ...connectionDetailsOf(member, access), port: portOf(member) };
    const target = { ...place, ...access.replication, connectTimeout: CONNECT_TIMEOUT_MS };
    return new BinlogDump(target, have, limit, signal);
  };

export function startArchiverServer({
  read = memberBinlogReader(),
  ...options
}: ArchiveOptions): Promise<RunningServer> {
  const { config, log, host, clock } = options;
  const notify = cloudEventPoster({
    sink: config.notifyUrl,
    type: NOTIFICATION,
    from: 'archive',
    clock,
    tries: 1,
    timeout: 4_000,
  });
  return startServer({
    ...config,
    promise: 'finished',
    log,
    ...(host ? { host } : {}),
    reconcile: (ref, signal) => archive(ref, { ...options, read, notify, policy: config.policy }, signal),
  });
}
