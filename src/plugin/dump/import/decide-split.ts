/**
 * Decides whether a transaction of a dump is sent as it is, is committed in parts, or is refused. An INSERT
 * outside a transaction counts as a transaction of its own.
 */

import { formatBytes } from '../../client/progress.ts';
import { LIMIT_ADVICE, PACKET_ADVICE, SPLIT_ADVICE } from './error-advice.ts';

export interface SizeLimits {
  /** The server's max_allowed_packet in bytes, which limits the length of a statement. */
  readonly longest: number;
  /**
   * The value of group_replication_transaction_size_limit, or Infinity if no limit applies, as outside a
   * group.
   */
  readonly transactionLimitBytes: number;
  /** True with binlog_transaction_compression. The limit then applies to a size that cannot be foreseen. */
  readonly compressesLog?: boolean;
}

export interface TransactionFacts {
  /** The low estimate of the transaction's size in the binary log. */
  low: number;
  high: number;
  /** The total length of its INSERT statements. */
  textBytes: number;
  /** True if it is one statement outside a transaction, and too long to be sent whole. */
  exceedsPacket: boolean;
  /** True if it has rows from the output of a dump tool, which does not rely on being atomic. */
  isInDump: boolean;
  /** Why a failure between two parts would leave earlier data half changed. */
  touchesData?: string;
  /** Why the transaction looks handwritten: it does more than insert constant rows. */
  doesMore?: string;
  /** Why an added COMMIT could change the result even if nothing fails. */
  mustStayWhole?: string;
}

export type Decision = 'keep' | 'split' | { readonly refusal: string };

/**
 * Returns the size of a part, as a high estimate of its log and as text. Parts stay well below the limit,
 * because triggers and overwritten rows add to the log, and a commit takes several times its size in memory.
 */
export function partSize(limits: SizeLimits): { readonly high: number; readonly textBytes: number } {
  const limit = Math.min(limits.transactionLimitBytes, 2 ** 24);
  return { high: limit / 2, textBytes: limit / 16 };
}

export const overLimit = (what: string, bytes: number, limits: SizeLimits): string =>
  `${what} takes at least ${formatBytes(bytes)}, and the group's limit for a transaction is ${formatBytes(limits.transactionLimitBytes)}`;

export const overPacket = (what: string, bytes: number, { longest }: SizeLimits): string =>
  `${what} has ${formatBytes(bytes)}, and the limit for a statement is ${formatBytes(longest)}`;

/** `isRequested` is true with --split-transactions. */
export function decideSplit(facts: TransactionFacts, limits: SizeLimits, isRequested: boolean): Decision {
  const isAllowed = isRequested || facts.isInDump;
  const reason = facts.mustStayWhole ?? (isAllowed ? undefined : (facts.doesMore ?? facts.touchesData));
  if (reason) return keepOrRefuse(facts, limits, reason);
  if (facts.exceedsPacket || facts.high > limits.transactionLimitBytes) return 'split';
  const part = partSize(limits);
  const isLarge = facts.high > part.high || facts.textBytes > part.textBytes;
  return isLarge && isAllowed ? 'split' : 'keep';
}

function keepOrRefuse(facts: TransactionFacts, limits: SizeLimits, reason: string): Decision {
  const why = `It is not split, because ${reason}. ${facts.mustStayWhole ? 'Divide it in the file' : SPLIT_ADVICE}`;
  if (facts.low > limits.transactionLimitBytes && !limits.compressesLog)
    return { refusal: `${overLimit('this transaction', facts.low, limits)}. ${why}, or ${LIMIT_ADVICE}` };
  if (facts.exceedsPacket)
    return {
      refusal: `${overPacket('this INSERT', facts.textBytes, limits)}. ${why}, or ${PACKET_ADVICE.toLowerCase()}`,
    };
  return 'keep';
}
