/** The digest of a member's table definitions (scripts/agent-tables.sh), and when two of them may be compared. */
import { contains, type GtidSet, parseGtidSet } from './gtid.ts';
import { nameFromHex } from './hex-name.ts';
import type { MemberAnswer } from './members.ts';

interface Tables {
  readonly count: number;
  readonly digest: string;
}

export interface TableDigest extends Tables {
  /** The digest reflects all DDL among these transactions. The set grows for as long as no DDL runs. */
  readonly covers: GtidSet;
  /** It reflects no logged DDL outside these. */
  readonly within: GtidSet;
  /** Undefined when there are too many to list. */
  readonly databases: ReadonlyMap<string, Tables> | undefined;
}

/** The full stop shows that nothing was cut off. */
const PUBLISHED = /^(\S*) (\S*) (\d+) (\S+) (\w+)\.$/;

export function tableDigest(answer: MemberAnswer | undefined): TableDigest | undefined {
  const [, covers = '', within = '', count, list = '', digest] =
    PUBLISHED.exec(answer?.agent?.table_digest ?? '') ?? [];
  if (!digest || answer?.state !== 'ONLINE') return undefined;
  const databases = [...list.matchAll(/(\w+):(\d+):(\w+)/g)].map(
    ([, name = '', tables, own = '']) => [nameFromHex(name), { count: Number(tables), digest: own }] as const,
  );
  try {
    return {
      digest,
      count: Number(count),
      covers: parseGtidSet(covers),
      within: parseGtidSet(within),
      databases: databases.length > 0 || count === '0' ? new Map(databases) : undefined,
    };
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Both reflect the same logged DDL, and still differ. That takes no moment with equal GTID sets, which a busy group never has. */
export const provablyDiffer = (a: TableDigest | undefined, b: TableDigest | undefined): boolean =>
  !!a && !!b && a.digest !== b.digest && contains(a.covers, b.within) && contains(b.covers, a.within);
