/**
 * Defines the JSON value in which the agent publishes its comparison of a follower with the source before a
 * promotion.
 *
 * Legacy (pods of 3b61ee4): Agents of that release publish `follow` without `comparison`, which shows that
 * they cannot compare a follower with its upstream.
 */

import type { Codec } from './agent-value-codecs.ts';
import type { Difference } from './follower-difference-type.ts';

const STATES = ['idle', 'comparing', 'equal', 'different', 'accepted'] as const;
const KINDS: readonly Difference['kind'][] = ['table', 'account', 'setting', 'event'];

/**
 * The maximum number of differences in each published list. Together with the length limits below, it keeps
 * the value within the 16,000 characters that the reconciler reads (src/mysql/report/agent-values.ts).
 */
export const MAX_LISTED = 10;
const MAX_NAME_CHARS = 140;
const MAX_DETAIL_CHARS = 400;

export interface AbbreviatedDifferences {
  readonly count: number;
  readonly first: readonly Difference[];
}

export interface Comparison {
  /**
   * The state of the comparison. `idle` means that none is requested. `different` blocks the promotion, and
   * also applies if something could not be compared.
   */
  readonly state: (typeof STATES)[number];
  /** The percentage of rows compared so far, rounded down to a multiple of ten. */
  readonly percent: number;
  /**
   * The time at which the result expires and the rows are compared again. Undefined until there is a result.
   */
  readonly validUntil: Date | undefined;
  /**
   * Identifies the current list of objects that differ from the source or could not be compared. The user
   * puts it in the annotation accept-differences to promote the follower anyway. It is empty if the list is
   * empty or still incomplete.
   */
  readonly id: string;
  readonly differences: AbbreviatedDifferences;
  readonly unknown: AbbreviatedDifferences;
}

/**
 * Truncates a text and replaces its control characters, because it comes from the source server and ends up
 * in messages.
 */
const sanitize = (text: string, length: number): string => text.slice(0, length).replace(/\p{C}/gu, '?');

export const abbreviateDifferences = (
  all: readonly Difference[],
  count = all.length,
): AbbreviatedDifferences => ({
  count,
  first: all.slice(0, MAX_LISTED).map(({ kind, name, detail }) => ({
    kind,
    name: sanitize(name, MAX_NAME_CHARS),
    detail: sanitize(detail, MAX_DETAIL_CHARS),
  })),
});

export const IDLE: Comparison = {
  state: 'idle',
  percent: 0,
  validUntil: undefined,
  id: '',
  differences: abbreviateDifferences([]),
  unknown: abbreviateDifferences([]),
};

type Fields = Readonly<Record<string, unknown>>;
const fieldsOf = (value: unknown): Fields => (typeof value === 'object' ? { ...value } : {});

const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < 2 ** 31;

function isDifference(value: unknown): value is Difference {
  const { kind, name, detail } = fieldsOf(value);
  return KINDS.some((one) => one === kind) && typeof name === 'string' && typeof detail === 'string';
}

function readListed(value: unknown): AbbreviatedDifferences | undefined {
  const { count, first } = fieldsOf(value);
  return isCount(count) && Array.isArray(first) && first.every(isDifference)
    ? abbreviateDifferences(first, count)
    : undefined;
}

function parse(text: string): Fields {
  try {
    return fieldsOf(JSON.parse(text));
  } catch {
    return {};
  }
}

export const comparison: Codec<Comparison> = {
  write: (value) => JSON.stringify(value),

  read(text) {
    const fields = parse(text);
    const { percent, id } = fields;
    const state = STATES.find((one) => one === fields.state);
    const differences = readListed(fields.differences);
    const unknown = readListed(fields.unknown);
    const validUntil = fields.validUntil === undefined ? undefined : new Date(String(fields.validUntil));
    if (!state || !differences || !unknown || !isCount(percent) || Number.isNaN(validUntil?.getTime()))
      return undefined;
    return typeof id === 'string' && /^[0-9a-f]{0,64}$/.test(id)
      ? { state, percent, validUntil, id, differences, unknown }
      : undefined;
  },
};
