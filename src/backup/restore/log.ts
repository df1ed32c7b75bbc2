/** The archived log of a cluster, as a restore reads it. */

import { timestamp } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import { timelineOf, timeOf } from '../../mysql/group/timeline.ts';
import { parseGtidSet } from '../../mysql/gtid.ts';
import type { Job } from '../job/job.ts';
import { fromStored } from '../repository/chunk.ts';
import { decryptingKey, type Key } from '../repository/encryption.ts';
import type { Segment } from '../repository/index-file.ts';
import { LogCatalogue } from '../repository/log-catalogue.ts';
import type { Manifest } from '../repository/manifest.ts';
import { OVERLAP } from '../repository/prune.ts';
import { type Chain, chainFrom } from './chain.ts';
import { type Cutoff, isBehind } from './cutoff.ts';
import { orUnusable, type Unusables } from './unusable.ts';

type Chunks = AsyncIterable<Uint8Array>;

/** Milliseconds that a member is rarely behind. */
const BEHIND = 3_600_000;
/** Milliseconds after a backup, by which there is only one chain of segments that goes on from it. */
const SETTLED = 5 * 60_000;

/** All methods throw StoreError. */
export class Log {
  readonly #job: Pick<Job, 'settings' | 'store' | 'signal'>;
  readonly #unusable: Unusables;
  readonly #catalogue: LogCatalogue;

  /** `unusable`: segments that are known to be damaged. */
  constructor(job: Pick<Job, 'settings' | 'store' | 'signal'>, unusable: Unusables = new Map()) {
    this.#job = job;
    this.#unusable = unusable;
    this.#catalogue = new LogCatalogue(job.store, job.settings.cluster);
  }

  /** What leads on from a backup, as far as it is wanted and there. Reads indexes only. */
  async follow(backup: Manifest, cutoff: Cutoff): Promise<Chain> {
    const timeline = timelineOf(parseGtidSet(backup.gtidExecuted));
    let chain = await this.#followFrom(BEHIND, backup, timeline, cutoff);
    if (chain.end.is === 'gap' && chain.reached === undefined)
      chain = await this.#followFrom(OVERLAP, backup, timeline, cutoff);
    const turn = await this.#turnAfter(timeline, cutoff);
    if (turn === undefined || chain.end.is === 'gap') return chain;
    const why = `a new timeline began at ${timestamp(new Date(turn))}, by a restore or an accepted loss`;
    // the old members may have gone on for a while
    const reached = chain.reached && Math.min(chain.reached, turn * 1_000 - 1);
    return { ...chain, reached, end: { is: 'gap', why, isKnown: true } };
  }

  /** `overlap`: milliseconds. The member that was copied may have lacked what was archived before. */
  async #followFrom(overlap: number, backup: Manifest, timeline: string, cutoff: Cutoff): Promise<Chain> {
    const from = new Date(Date.parse(backup.started) - overlap);
    const segments: Segment[] = [];
    let broken: string | undefined;
    try {
      for await (const segment of this.#catalogue.segments(timeline, from, this.#job.signal)) {
        segments.push(segment);
        const isOther = Date.parse(segment.since) > Date.parse(backup.time);
        if (
          isOther ||
          (isBehind(cutoff, segment) && Date.parse(segment.first) > Date.parse(backup.time) + SETTLED)
        )
          break;
      }
    } catch (error) {
      if (!(error instanceof Permanent)) throw error;
      broken = error.message;
    }
    return chainFrom(backup, { segments, broken, unusable: this.#unusable }, cutoff);
  }

  /** When the next timeline began, in milliseconds since 1970, if it did before the end that is wanted: a backup of this one does not lead there. */
  async #turnAfter(own: string, cutoff: Cutoff): Promise<number | undefined> {
    const until = 'until' in cutoff ? cutoff.until / 1_000 : Number.POSITIVE_INFINITY;
    const all = await this.#catalogue.timelines(this.#job.signal);
    const next = all.find((timeline) => timeline > own && timeOf(timeline) <= until);
    return next === undefined ? undefined : timeOf(next);
  }

  /** Throws Permanent when the key is not there. */
  keyOf({ name, encryption }: Segment): Key | undefined {
    return decryptingKey(`binlog segment ${name}`, encryption, this.#job.settings);
  }

  /** The segment as a binlog file. `count`: sees what is downloaded. Throws Unusable when it is damaged, which may be known only at its end. */
  read(segment: Segment, count: (stored: Chunks) => Chunks): Chunks {
    const { name, bytes, sha256 } = segment;
    const { store, signal } = this.#job;
    const stored = count(store.get(this.#catalogue.key(segment), signal));
    const content = fromStored(stored, { key: name, bytes, sha256 }, this.keyOf(segment));
    return orUnusable(content, name, (why) => `binlog segment ${name} is damaged: ${why}`, signal);
  }
}
