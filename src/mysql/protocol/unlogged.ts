/** Signs of writes that have bypassed the binary log, and the comparison of the members that follows one. */
import { type Codec, json } from './codec.ts';

/**
 * - set: a statement has set sql_log_bin
 * - setSession: one in the spelling of earlier releases of the operator
 * - import: a tablespace was imported
 * - session: a client was seen with sql_log_bin off
 * - uncounted: the statement digests have stopped counting, or were truncated
 * - converted: rows have left a MEMORY table, perhaps for InnoDB
 */
export const SERVER_SIGNS = ['set', 'setSession', 'import', 'session', 'uncounted', 'converted'] as const;
export type ServerSign = (typeof SERVER_SIGNS)[number];

/** A mark changes whenever its sign appears again, and means nothing else. */
export type Marks = { readonly [Sign in ServerSign]?: string };

export interface Signs {
  readonly marks: Marks;
  /** Who has sql_log_bin off now. `local`: only sessions of the pod's own account, which the operator's scripts use too. */
  readonly open?: 'client' | 'local';
  /** The digests are full or off, so a statement may be missed. */
  readonly isIncomplete?: true;
}

export interface AgentSigns extends Signs {
  /** The server was started by scripts that never send the spelling of `setSession`. */
  readonly hasOwnSpelling?: true;
  /** The first MEMORY table that has rows, in a group. */
  readonly memoryTable?: string;
}

export interface ComparisonRequest {
  readonly id: string;
  /** The pod whose agent compares. */
  readonly by: string;
  /** By server_uuid, the primary first. */
  readonly members: readonly string[];
}

export interface DifferingMember {
  readonly uuid: string;
  readonly count: number;
  /** The first few, as `shop.orders` or `the account app@%`. */
  readonly tables: readonly string[];
}

/** The members agree if none is different and nothing is unknown. */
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
  /** Undefined: the first comparison for this request still runs. */
  readonly verdict?: ComparisonVerdict;
  /** Of that first comparison. */
  readonly progress?: TablesProgress;
}

type Fields = Readonly<Record<string, unknown>>;
const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;
const isText = (value: unknown): value is string => typeof value === 'string';
const isListOf = (value: unknown, is: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(is);

export const agentSigns = json<AgentSigns>(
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

/** The key `member-comparison` of the ConfigMap. */
export const comparisonRequest: Codec<ComparisonRequest> = {
  write: ({ id, by, members }) => [id, by, ...members].join(' '),
  read(text) {
    const [id, by, ...members] = text.split(' ');
    return id && by && members.length > 1 ? { id, by, members } : undefined;
  },
};
