/**
 * Defines the values for evidence of writes that bypassed the binary log, and for the comparison of the
 * members that such evidence triggers.
 */
import { type Codec, json } from './agent-value-codecs.ts';

/**
 * The indicators of unlogged writes that can be observed on one server.
 * - set: a statement has set sql_log_bin
 * - setSession: the same, but spelled as the operator's scripts used to spell it
 * - import: a tablespace was imported
 * - session: a client was seen with sql_log_bin off
 * - uncounted: the statement digests have stopped counting, or were truncated
 * - converted: rows have left a MEMORY table, perhaps through a conversion to InnoDB
 *
 * Legacy (pods of 3b61ee4): Scripts of that release turn off sql_log_bin with a statement that users also
 * send, so that statement is the separate indicator `setSession`.
 */
export const SERVER_INDICATORS = [
  'set',
  'setSession',
  'import',
  'session',
  'uncounted',
  'converted',
] as const;
export type ServerIndicator = (typeof SERVER_INDICATORS)[number];

/**
 * Maps each observed indicator of unlogged writes, such as a `SET sql_log_bin`, to an opaque token. The token
 * changes whenever the indicator occurs again, which distinguishes a new occurrence from a known one.
 */
export type IndicatorTokens = { readonly [Indicator in ServerIndicator]?: string };

export interface ServerEvidence {
  readonly marks: IndicatorTokens;
  /**
   * Set while a session has sql_log_bin off. `local` means that all such sessions use the pod's local
   * account, which the operator's scripts also use.
   */
  readonly open?: 'client' | 'local';
  /** True if the statement digest table is full or disabled, so that a statement may go unnoticed. */
  readonly isIncomplete?: true;
}

export interface AgentEvidence extends ServerEvidence {
  /**
   * True if the pod's scripts turn off binary logging with a distinctive letter case. A plain `SET SESSION
   * sql_log_bin` in the statement digests (the indicator `setSession`) must then come from a user.
   */
  readonly hasOwnSpelling?: true;
  /** The name of the first MEMORY table that has rows. It is reported only for a member of a group. */
  readonly memoryTable?: string;
}

export interface ComparisonRequest {
  readonly id: string;
  /** The name of the pod whose agent runs the comparison. */
  readonly by: string;
  /** The server_uuid of each member to compare, the primary first. */
  readonly members: readonly string[];
}

export interface DifferingMember {
  readonly uuid: string;
  readonly count: number;
  /** The first few tables or accounts that differ, such as `shop.orders` or `the account app@%`. */
  readonly tables: readonly string[];
}

/**
 * The result of comparing the members. They are identical if `different` is empty and `unknown` is absent.
 */
export interface ComparisonVerdict {
  readonly different: readonly DifferingMember[];
  /** Why some or all tables were not compared. */
  readonly unknown?: string;
}

export interface TablesProgress {
  readonly done: number;
  readonly tables: number;
}

export interface ComparisonReport {
  readonly id: string;
  /** The result. Undefined while the first comparison for this request is still running. */
  readonly verdict?: ComparisonVerdict;
  /**
   * How many tables have been compared so far. Reported only for the request's first comparison, not for
   * repeats.
   */
  readonly progress?: TablesProgress;
}

type Fields = Readonly<Record<string, unknown>>;
const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;
const isText = (value: unknown): value is string => typeof value === 'string';
const isListOf = (value: unknown, is: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(is);

export const agentEvidence = json<AgentEvidence>(
  ({ marks }) => isObject(marks) && Object.values(marks).every(isText),
);

const isDiffering = (one: unknown): boolean =>
  isObject(one) && isText(one.uuid) && typeof one.count === 'number' && isListOf(one.tables, isText);

export const comparisonReport = json<ComparisonReport>(
  ({ id, verdict, progress }) =>
    isText(id) &&
    (progress === undefined ||
      (isObject(progress) && [progress.done, progress.tables].every(Number.isInteger))) &&
    (verdict === undefined ||
      (isObject(verdict) && isListOf(verdict.different, isDiffering) && isText(verdict.unknown ?? ''))),
);

/** The format of the ConfigMap key `member-comparison`, with which the reconciler requests a comparison. */
export const comparisonRequest: Codec<ComparisonRequest> = {
  write: ({ id, by, members }) => [id, by, ...members].join(' '),
  read(text) {
    const [id, by, ...members] = text.split(' ');
    return id && by && members.length > 1 ? { id, by, members } : undefined;
  },
};
