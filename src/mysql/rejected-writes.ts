/** Why Group Replication has rejected writes, as the agent of a primary publishes it (scripts/agent-rejected.sh). */
import { tablesWithFault } from './incompatible-tables.ts';
import type { MemberAnswer } from './members.ts';

export interface RejectedWrites {
  /** Error 3098: `shelf (no primary key)`. */
  readonly tables: readonly string[];
  /** Error 3100: the largest transaction, rounded up, and the limit in bytes. */
  readonly size: { readonly megabytes: number; readonly limit: number } | undefined;
}

/** Undefined when the agent does not tell. */
export function rejectedWrites(answer: MemberAnswer | undefined): RejectedWrites | undefined {
  const [, megabytes, limit, tables] = /^(\d+) (\d+)(.*)$/.exec(answer?.agent?.rejected ?? '') ?? [];
  if (tables === undefined) return undefined;
  return {
    tables: tablesWithFault(tables).toSorted(),
    size: megabytes === '0' ? undefined : { megabytes: Number(megabytes), limit: Number(limit) },
  };
}
