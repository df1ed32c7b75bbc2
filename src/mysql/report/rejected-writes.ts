/** Why Group Replication has rejected writes, as the agent of a primary publishes it. */

import type { MemberAnswer } from '../members.ts';
import type { Rejected } from '../protocol/tables.ts';
import { readValue } from '../protocol/values.ts';
import { tableInWords } from './incompatible-tables.ts';

export interface RejectedWrites extends Pick<Rejected, 'size'> {
  /** Error 3098: `shelf (no primary key)`. */
  readonly tables: readonly string[];
  /** Error 3231: the limit in bytes. */
  readonly writeSetLimit: number | undefined;
}

/** Undefined when the agent does not tell. */
export function rejectedWrites(answer: MemberAnswer | undefined): RejectedWrites | undefined {
  const published = readValue(answer?.agent, 'rejected');
  const writeSetLimit = readValue(answer?.agent, 'rejected_write_set');
  return published && { ...published, writeSetLimit, tables: published.tables.map(tableInWords).sort() };
}
