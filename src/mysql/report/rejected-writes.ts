/** Reads why Group Replication has rejected writes, from the values that the primary's agent publishes. */

import { readValue } from '../agent-protocol/agent-published-values.ts';
import type { RejectedWritesValue } from '../agent-protocol/table-check-codecs.ts';
import type { SuccessfulReport } from '../members-interface.ts';
import { describeIncompatibleTable } from './incompatible-tables.ts';

export interface RejectedWrites extends Pick<RejectedWritesValue, 'size'> {
  /** The tables on which writes failed with error 3098, each like `shelf (no primary key)`. */
  readonly tables: readonly string[];
  /** The write set limit in bytes, if a transaction has exceeded it (error 3231). */
  readonly writeSetLimit: number | undefined;
}

/** Returns the causes of rejected writes, or undefined if the agent does not publish them. */
export function rejectedWrites(report: SuccessfulReport | undefined): RejectedWrites | undefined {
  const published = readValue(report?.agent, 'rejected');
  const writeSetLimit = readValue(report?.agent, 'rejected_write_set');
  return (
    published && {
      ...published,
      writeSetLimit,
      tables: published.tables.map(describeIncompatibleTable).sort(),
    }
  );
}
