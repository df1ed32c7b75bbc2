/** Why Group Replication has rejected writes, as the agent of a primary publishes it. */

import type { MemberAnswer } from '../members.ts';
import type { Rejected } from '../protocol/tables.ts';
import { readValue } from '../protocol/values.ts';
import { tableInWords } from './incompatible-tables.ts';

export interface RejectedWrites extends Pick<Rejected, 'size'> {
  /** Error 3098: `shelf (no primary key)`. */
  readonly tables: readonly string[];
}

/** Undefined when the agent does not tell. */
export function rejectedWrites(answer: MemberAnswer | undefined): RejectedWrites | undefined {
  const published = readValue(answer?.agent, 'rejected');
  return published && { ...published, tables: published.tables.map(tableInWords).sort() };
}
