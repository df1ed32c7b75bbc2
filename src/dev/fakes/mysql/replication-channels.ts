/**
 * Simulates the replication channels of followers. A transaction is received and applied as soon as the
 * source commits it, unless an injected fault prevents that.
 */
import { contains, EMPTY, type GtidSet, subtract, union } from '../../../mysql/gtid.ts';
import { ExternalSource } from './external-source.ts';
import type { Rows, Server, Volume } from './server.ts';

/** MySQL's CR_CONN_HOST_ERROR: the channel cannot connect to its source. */
export const UNREACHABLE = 2003;
/** MySQL's ER_SOURCE_FATAL_ERROR_READING_BINLOG: the source has purged a needed binary log. */
export const PURGED = 13114;
/** MySQL's ER_RUN_HOOK_ERROR: the group refuses a transaction that is over its size limit. */
export const TOO_LARGE = 3100;

/**
 * A follower's replication channel. The channel and its relay log belong to the volume, so they survive a
 * restart. Its threads stop when its server is no longer the primary.
 */
export class Channel {
  readonly host: string;
  received: GtidSet = EMPTY;
  rows: Rows = {};
  isReceiving = false;
  isApplying = false;
  workers = 1;
  receiverError: number | undefined;
  /** The GTID of the transaction on which the applier failed. */
  failed: string | undefined;
  server: Server;
  life: number;

  constructor(host: string, server: Server) {
    this.host = host;
    this.server = server;
    this.life = server.life;
  }
}

export interface ChannelsOptions {
  /**
   * Commits a transaction of the source in the follower's group. Returns false if the group has no majority.
   */
  readonly commit: (primary: Server, gtid: string, row: string | undefined) => boolean;
  /** Called when a channel or its source has changed. */
  readonly changed: (server: Server) => void;
}

interface Faults {
  /** If true, the appliers keep running but apply nothing, as if they waited for a lock. */
  isBlocked: boolean;
  /** The GTID of a transaction on which the appliers fail, as if it exceeded the group's size limit. */
  tooLarge: string | undefined;
}

export class Channels {
  /** The external servers that followers can replicate from, by host name. */
  readonly sources = new Map<string, ExternalSource>();
  readonly #channels = new Map<Volume, Channel>();
  readonly #faults: Faults = { isBlocked: false, tooLarge: undefined };
  readonly #options: ChannelsOptions;

  constructor(options: ChannelsOptions) {
    this.#options = options;
  }

  addSource(host: string): ExternalSource {
    const source = new ExternalSource(() => this.#touchAll());
    this.sources.set(host, source);
    return source;
  }

  /** Returns the source at `host`, or undefined if `server` cannot connect to it now. */
  reach(server: Server, host: string): ExternalSource | undefined {
    const source = this.sources.get(host);
    return server.partitioned || source?.condition.isAway ? undefined : source;
  }

  of({ volume }: Server): Channel | undefined {
    return this.#channels.get(volume);
  }

  create(server: Server, host: string): void {
    this.#channels.set(server.volume, new Channel(host, server));
  }

  drop({ volume }: Server): void {
    this.#channels.delete(volume);
  }

  start(server: Server, thread: 'receiver' | 'applier'): void {
    const channel = this.of(server);
    if (!channel) throw new Error(`${server.pod} has no channel`);
    Object.assign(
      channel,
      { server, life: server.life },
      thread === 'receiver'
        ? { isReceiving: true, receiverError: undefined }
        : { isApplying: true, failed: undefined },
    );
    this.replicate();
  }

  setFaults(faults: Partial<Faults>): void {
    Object.assign(this.#faults, faults);
    this.#touchAll();
  }

  /**
   * Lets every channel receive and apply all available transactions, and stops the channels of former
   * primaries.
   */
  replicate(): void {
    for (const channel of this.#channels.values()) {
      const { server } = channel;
      if (server.life !== channel.life || server.role !== 'PRIMARY')
        Object.assign(channel, { isReceiving: false, isApplying: false });
      if (server.process !== 'running') continue;
      if (channel.isReceiving) this.#receive(channel);
      if (channel.isApplying && !this.#faults.isBlocked) this.#apply(channel);
    }
  }

  #touchAll(): void {
    this.replicate();
    for (const { server } of this.#channels.values()) this.#options.changed(server);
  }

  #receive(channel: Channel): void {
    const source = this.reach(channel.server, channel.host);
    const known = union(channel.server.volume.executed, channel.received);
    if (!source || !contains(known, source.purged)) {
      Object.assign(channel, { isReceiving: false, receiverError: source ? PURGED : UNREACHABLE });
      return;
    }
    channel.received = union(channel.received, subtract(source.executed, known));
    channel.rows = source.rows;
  }

  #apply(channel: Channel): void {
    for (const gtid of gtidsIn(subtract(channel.received, channel.server.volume.executed))) {
      if (gtid === this.#faults.tooLarge) {
        Object.assign(channel, { isApplying: false, failed: gtid });
        return;
      }
      if (!this.#options.commit(channel.server, gtid, channel.rows[gtid])) return;
    }
  }
}

function* gtidsIn(set: GtidSet): Generator<string> {
  for (const [source, intervals] of set)
    for (const [first, last] of intervals)
      for (let number = first; number <= last; number += 1) yield `${source}:${number}`;
}
