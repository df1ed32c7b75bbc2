/**
 * Connects the real archiver to the embedded cluster's simulated binary logs and buckets. Each line of a
 * simulated log is one transaction: its GTID, its commit time in microseconds since 1970, and its row if it
 * has one.
 */
import type { BinlogStream } from '../../backup/archiver/binlog-reader-interface.ts';
import type { ArchiverPorts } from '../../backup/archiver/run.ts';
import { Retryable } from '../../errors.ts';
import { Purged } from '../../mysql/binlog/stream-from-member.ts';
import { contains, type GtidSet, parseGtidSet, subtract } from '../../mysql/gtid.ts';
import type { Member } from '../../mysql/members-interface.ts';
import type { EmbeddedCluster } from './embedded-cluster.ts';
import type { GroupModel } from './mysql/index.ts';

export const simulatedArchiverPorts = ({
  members,
  model,
  buckets,
}: EmbeddedCluster): Pick<ArchiverPorts, 'members' | 'read' | 'open' | 'env'> => ({
  members,
  read: (member, _access, have, limit) =>
    simulatedBinlogOf(member, model, { have, limit, committedAt: (gtid) => model.committedAt(gtid) }),
  open: (env) => buckets.open(env),
  env: {},
});

export interface LogReadOptions {
  /** The transactions that the reader already has, which are skipped. */
  readonly have: GtidSet;
  /** Reading stops at the first transaction boundary after this many bytes. */
  readonly limit: number;
  /**
   * Returns a transaction's commit time in milliseconds since 1970. Undefined makes the transaction count as
   * purged.
   */
  readonly committedAt: (gtid: string) => number | undefined;
  /**
   * The number of bytes to count for each transaction. The default is the length of its line in the simulated
   * log.
   */
  readonly each?: number;
}

export function simulatedBinlogOf(
  { name, address }: Member,
  model: GroupModel,
  { have, limit, committedAt, each }: LogReadOptions,
): BinlogStream {
  const server = model.serverAt(address);
  const read: { readonly gtid: string; readonly committedAt: number }[] = [];
  let bytes = 0;
  let isEnd = false;
  return {
    async *chunks() {
      if (!server?.isResponsive) throw new Retryable(`${name} does not answer`);
      const { purged, executed, rows } = server.volume;
      const gone = new Purged(`${name} has purged required binary logs`);
      if (!contains(have, purged)) throw gone;
      for (const gtid of gtidsIn(subtract(executed, have))) {
        if (bytes >= limit) return;
        const time = committedAt(gtid);
        if (time === undefined) throw gone;
        const transaction = { gtid, committedAt: Math.round(time * 1_000) };
        const line = Buffer.from(`${[gtid, transaction.committedAt, rows?.[gtid] ?? []].flat().join(' ')}\n`);
        read.push(transaction);
        bytes += each ?? line.length;
        yield line;
      }
      isEnd = true;
    },
    result: () => ({
      added: parseGtidSet(read.map(({ gtid }) => gtid).join()),
      first: read[0]?.committedAt,
      last: read.at(-1)?.committedAt,
      end: read.at(-1),
      bytes,
      isEnd,
      server: read.length > 0 ? (server?.version ?? '') : '',
    }),
  };
}

function* gtidsIn(set: GtidSet): Generator<string> {
  for (const [source, intervals] of set)
    for (const [first, last] of intervals)
      for (let number = first; number <= last; number += 1) yield `${source}:${number}`;
}
