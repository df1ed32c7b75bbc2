/**
 * Tracks which transactions a search has yet to read as it goes back in time, and derives the covered periods
 * and the gaps. A gap is found by GTIDs, and times only describe it. This file does no I/O.
 */
import type { History } from '../../api/history.ts';
import { microTimestamp } from '../../api/timestamp.ts';
import { withoutMarkers } from '../../mysql/group/timeline-marker-gtids.ts';
import { EMPTY, type GtidSet, intersection, isEmpty, subtract, union } from '../../mysql/gtid.ts';
import type { LogPart } from './log-part.ts';
import type { Query } from './query.ts';

interface Gap {
  readonly from: number;
  readonly to: number;
  readonly why: string;
  /** The missing transactions, if they are known. The gap closes if another part supplies them. */
  readonly gtids?: GtidSet;
}

/** The number of gaps after which all further ones are reported as one. */
const MAX_GAPS = 100;
const OPEN = Number.POSITIVE_INFINITY;

/** All times are in microseconds since 1970. */
export class Coverage {
  readonly #query: Query;
  readonly #covered: { source: string; from: number; to: number }[] = [];
  #gaps: Gap[] = [];
  #unread: GtidSet;
  /** The unread transactions that a gap already accounts for. */
  #missing = EMPTY;
  /** The start of the oldest part so far. */
  #edge: Pick<LogPart, 'first' | 'begun'>;
  #isAfterGap = false;

  /** `all` has the transactions that were committed by the time `end`. */
  constructor(query: Query, all: GtidSet, end: number) {
    this.#query = query;
    this.#unread = all;
    this.#edge = { first: end, begun: end };
  }

  get unread(): GtidSet {
    return this.#unread;
  }

  /** The time back to which the search has come. */
  get reached(): number {
    return this.#edge.first;
  }

  /** Records a gap if unread transactions lie between this part and the newer ones. */
  approach({ before, added, last }: LogPart, why: string): void {
    const gtids = withoutMarkers(subtract(this.#unread, union(before, added, this.#missing)));
    if (!isEmpty(gtids)) this.addGap({ from: last, to: Math.max(last, this.#endOfGap(last)), why, gtids });
  }

  /** Continues in an older chain that ends with this part, where the same GTIDs may be other transactions. */
  changeChain({ before, added, last }: LogPart, why: string): void {
    const to = this.#endOfGap(last);
    this.#gaps = this.#openGaps().map(({ gtids: _, ...gap }) => gap);
    if (to > last) this.addGap({ from: last, to, why });
    this.#unread = union(before, added);
    this.#missing = EMPTY;
    this.#isAfterGap = true;
  }

  /** Records that a part was read back to the time `from`, or lies outside the requested period. */
  pass(part: LogPart, from: number = part.first): void {
    const newer = this.#covered.at(-1);
    if (newer?.source === part.source && !this.#isAfterGap) newer.from = Math.min(newer.from, from);
    else if (this.#gaps.length <= MAX_GAPS)
      this.#covered.push({ source: part.source, from, to: this.#isAfterGap ? part.last : this.reached });
    this.#unread = subtract(this.#unread, part.added);
    this.#edge = part;
    this.#isAfterGap = false;
  }

  /** Records that a part could not be read. */
  fail(part: LogPart, why: string): void {
    this.addGap({ from: part.first, to: part.last, why, gtids: part.added });
    this.#edge = part;
  }

  /** Records that no source has anything older. */
  exhaust(why: string): void {
    if (!isEmpty(withoutMarkers(subtract(this.#unread, this.#missing))))
      this.addGap({ from: -OPEN, to: this.#endOfGap(-OPEN), why });
  }

  /** Records a gap, unless it is outside the requested period. Adjacent gaps with one cause are joined. */
  addGap(gap: Gap): void {
    const isAdjacent = this.#isAfterGap && this.#gaps.at(-1)?.why === gap.why;
    this.#isAfterGap = true;
    this.#missing = union(this.#missing, gap.gtids ?? EMPTY);
    if (gap.from > this.#query.until || gap.to < this.#query.since) return;
    const newer = isAdjacent || this.#gaps.length > MAX_GAPS ? this.#gaps.pop() : undefined;
    this.#gaps.push(newer ? joined(newer, gap) : gap);
  }

  result(): Pick<History, 'covered' | 'gaps'> {
    const { since, until } = this.#query;
    return {
      covered: this.#covered
        .map(({ source, from, to }) => ({
          source,
          from: Math.max(from, since),
          to: Math.min(Math.max(from, to), until),
        }))
        .filter(({ from, to }) => from <= to)
        .map(({ source, from, to }) => ({ source, from: microTimestamp(from), to: microTimestamp(to) })),
      gaps: this.#openGaps().map(({ from, to, why }) => ({
        ...(from > -OPEN && { from: microTimestamp(from) }),
        ...(to < OPEN && { to: microTimestamp(to) }),
        why,
      })),
    };
  }

  #openGaps(): Gap[] {
    return this.#gaps.filter(({ gtids }) => !gtids || !isEmpty(intersection(gtids, this.#unread)));
  }

  /**
   * Returns the end of a gap before the oldest part so far. That is normally the part's first commit. It is
   * the part's creation if that precedes the requested period, or if the first commit is so early that it
   * would hide the gap, because a replayed transaction keeps its old commit time.
   */
  #endOfGap(from: number): number {
    const { first, begun } = this.#edge;
    return first > Math.max(from, this.#query.since) && begun >= this.#query.since ? first : begun;
  }
}

const joined = (one: Gap, other: Gap): Gap => ({
  from: Math.min(one.from, other.from),
  to: Math.max(one.to, other.to),
  why: one.why === other.why ? one.why : 'this period has more gaps: search a shorter period to see them',
  ...(one.gtids && other.gtids && { gtids: union(one.gtids, other.gtids) }),
});
