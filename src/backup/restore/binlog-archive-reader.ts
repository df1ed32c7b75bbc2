/** Finds and downloads the archived binlog segments that a restore needs. */

import { timestamp } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import { timelineOf, timeOf } from '../../mysql/group/timeline-marker-gtids.ts';
import { parseGtidSet } from '../../mysql/gtid.ts';
import type { BackupJobContext } from '../job/context-and-shared-paths.ts';
import { BinlogCatalogue, type DamagedIndex } from '../repository/binlog-catalogue.ts';
import { decodeChunk } from '../repository/chunk-encoding.ts';
import { decryptingKey, type Key } from '../repository/encryption.ts';
import type { Segment } from '../repository/index-of-one-segment.ts';
import type { Manifest } from '../repository/manifest.ts';
import { DONOR_LAG_MS, LOG_OVERLAP_MS } from '../repository/prune.ts';
import { type Cutoff, isAfterCutoff, isGtidInSet } from './cutoff.ts';
import { type Chain, chainFrom } from './segment-chain.ts';
import { orUnusable, type Unusables } from './unusable-error.ts';

type Chunks = AsyncIterable<Uint8Array>;

/**
 * A restore lists binlog segments until at least this many milliseconds after the backup's time, even if its
 * target is earlier. Two archiver instances may each have started a sequence of segments at once, and only
 * the later segments show which sequence was continued.
 */
const CHAIN_SETTLE_MS = 5 * 60_000;

/** A chain of segments that began after a gap in the archive, or after a rollback of the volumes. */
export interface LaterChain {
  readonly since: string;
  /** The segment in which the GTID in question names another, later transaction, if there is one. */
  readonly reusedIn?: Segment;
}

/** Reads a Mysql's binlog archive for a restore. Methods that access the store throw StoreError. */
export class ArchiveReader {
  readonly #job: Pick<BackupJobContext, 'settings' | 'store' | 'signal'>;
  readonly #unusable: Unusables;
  readonly #catalogue: BinlogCatalogue;

  /** `unusable` names the segments that are known to be damaged. */
  constructor(job: Pick<BackupJobContext, 'settings' | 'store' | 'signal'>, unusable: Unusables = new Map()) {
    this.#job = job;
    this.#unusable = unusable;
    this.#catalogue = new BinlogCatalogue(job.store, job.settings.cluster);
  }

  /**
   * Returns the unbroken sequence of binlog segments from a backup to the restore's target (`cutoff`), or as
   * far as the archive goes. Only the segments' index files are downloaded.
   */
  async follow(backup: Manifest, cutoff: Cutoff): Promise<Chain> {
    const timeline = timelineOf(parseGtidSet(backup.gtidExecuted));
    let chain = await this.#followFrom(DONOR_LAG_MS, backup, timeline, cutoff);
    if (chain.end.is === 'gap' && chain.reached === undefined)
      chain = await this.#followFrom(LOG_OVERLAP_MS, backup, timeline, cutoff);
    const timelineStart = await this.#nextTimelineStart(timeline, cutoff);
    if (timelineStart === undefined || chain.end.is === 'gap') return chain;
    const why = `a new timeline began at ${timestamp(new Date(timelineStart))}, by a restore or an accepted loss`;
    // Cap the reachable time at the start of the new timeline, because the old members may have kept writing
    // for a while.
    const reached = chain.reached && Math.min(chain.reached, timelineStart * 1_000 - 1);
    return { ...chain, reached, end: { is: 'gap', why, isKnown: true } };
  }

  /**
   * Looks for a second transaction with the GTID `gtid`, which the segment `own` has, in the newest chain of
   * the timeline. Resolves with undefined if no chain is newer than that of `own`. A GTID that was reused
   * before archiving resumed is in no segment, so it is not found.
   */
  async laterChain(own: Segment, gtid: string): Promise<LaterChain | undefined> {
    const { signal } = this.#job;
    let since: string | undefined;
    try {
      since = (await this.#catalogue.newest(own.history, new Date(own.last), signal))?.since;
      if (since === undefined || Date.parse(since) <= Date.parse(own.since)) return undefined;
      const from = new Date(Date.parse(since) - CHAIN_SETTLE_MS);
      for await (const segment of this.#catalogue.segments(own.history, from, signal)) {
        if (segment.since !== since) continue;
        if (isGtidInSet(gtid, parseGtidSet(segment.before))) break;
        // Two chains can also hold the same transaction, but then the periods of its segments overlap.
        if (
          isGtidInSet(gtid, parseGtidSet(segment.added)) &&
          Date.parse(segment.first) > Date.parse(own.last)
        )
          return { since, reusedIn: segment };
      }
    } catch (error) {
      // A damaged index after the cutoff must not prevent a restore.
      if (!(error instanceof Permanent)) throw error;
    }
    return since === undefined ? undefined : { since };
  }

  /**
   * Builds the chain from the segments since `overlap` milliseconds before the backup's start. A lagging
   * donor may have lacked transactions that were already archived.
   */
  async #followFrom(overlap: number, backup: Manifest, timeline: string, cutoff: Cutoff): Promise<Chain> {
    const from = new Date(Date.parse(backup.started) - overlap);
    const segments: Segment[] = [];
    let broken: DamagedIndex | undefined;
    const { signal } = this.#job;
    const names = this.#catalogue.names(timeline, from, signal);
    for await (const segment of this.#catalogue.indexes(timeline, names, signal)) {
      // Go on after a damaged index, because the backup or another segment may have its transactions.
      if ('damage' in segment) {
        broken = segment;
        continue;
      }
      segments.push(segment);
      const isOther = Date.parse(segment.since) > Date.parse(backup.time);
      if (
        isOther ||
        (isAfterCutoff(cutoff, segment) &&
          Date.parse(segment.first) > Date.parse(backup.time) + CHAIN_SETTLE_MS)
      )
        break;
    }
    return chainFrom(backup, { segments, broken, unusable: this.#unusable }, cutoff);
  }

  /**
   * Returns when the timeline `own` was superseded by a restore or an accepted loss of data, in milliseconds
   * since 1970. Returns undefined if that did not happen by the restore's target time. A backup of `own`
   * cannot be rolled forward beyond the returned time.
   */
  async #nextTimelineStart(own: string, cutoff: Cutoff): Promise<number | undefined> {
    const until = 'until' in cutoff ? cutoff.until / 1_000 : Number.POSITIVE_INFINITY;
    const all = await this.#catalogue.timelines(this.#job.signal);
    const next = all.find((timeline) => timeline > own && timeOf(timeline) <= until);
    return next === undefined ? undefined : timeOf(next);
  }

  /**
   * Returns the segment's decryption key, or undefined if it is not encrypted. Throws Permanent if the key is
   * missing.
   */
  keyOf({ name, encryption }: Segment): Key | undefined {
    return decryptingKey(`binlog segment ${name}`, encryption, this.#job.settings);
  }

  /**
   * Downloads a segment as a binlog file. `count` wraps the download to measure progress. Throws Unusable if
   * the segment is damaged, possibly only at its end.
   */
  read(segment: Segment, count: (stored: Chunks) => Chunks): Chunks {
    const { name, bytes, sha256 } = segment;
    const { store, signal } = this.#job;
    const stored = count(store.get(this.#catalogue.key(segment), signal));
    const content = decodeChunk(stored, { key: name, bytes, sha256 }, this.keyOf(segment));
    return orUnusable(content, name, (why) => `binlog segment ${name} is damaged: ${why}`, signal);
  }
}
