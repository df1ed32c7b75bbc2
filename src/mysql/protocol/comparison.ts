/** How the comparison before a promotion goes, as JSON. An agent that publishes `follow` without it is of an earlier release, and compares nothing. */

import type { Codec } from './codec.ts';
import type { Difference } from './difference.ts';

const STATES = ['idle', 'comparing', 'equal', 'different', 'accepted'] as const;
const KINDS: readonly Difference['kind'][] = ['table', 'account', 'setting', 'event'];

/** Of each list, and characters of each text. All of it must fit into the 16,000 that are read (src/mysql/report/agent.ts). */
export const MOST_LISTED = 10;
const [LONGEST_NAME, LONGEST_DETAIL] = [140, 400];

export interface Listed {
  readonly count: number;
  readonly first: readonly Difference[];
}

export interface Comparison {
  /** `idle`: none is asked for. `different` holds the promotion, also if something merely could not be compared. */
  readonly state: (typeof STATES)[number];
  /** Of the rows, rounded down to tens. */
  readonly percent: number;
  /** When the rows will be compared anew. Undefined until they have been compared. */
  readonly validUntil: Date | undefined;
  /** Names the set of all that differs or is unknown. Empty while there is none, or it is not complete. */
  readonly id: string;
  readonly differences: Listed;
  readonly unknown: Listed;
}

/** The texts are the source's, and go into messages. */
const shown = (text: string, length: number): string => text.slice(0, length).replace(/\p{C}/gu, '?');

export const listed = (all: readonly Difference[], count = all.length): Listed => ({
  count,
  first: all.slice(0, MOST_LISTED).map(({ kind, name, detail }) => ({
    kind,
    name: shown(name, LONGEST_NAME),
    detail: shown(detail, LONGEST_DETAIL),
  })),
});

export const IDLE: Comparison = {
  state: 'idle',
  percent: 0,
  validUntil: undefined,
  id: '',
  differences: listed([]),
  unknown: listed([]),
};

type Fields = Readonly<Record<string, unknown>>;
const fieldsOf = (value: unknown): Fields => (typeof value === 'object' ? { ...value } : {});

const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < 2 ** 31;

function isDifference(value: unknown): value is Difference {
  const { kind, name, detail } = fieldsOf(value);
  return KINDS.some((one) => one === kind) && typeof name === 'string' && typeof detail === 'string';
}

function readListed(value: unknown): Listed | undefined {
  const { count, first } = fieldsOf(value);
  return isCount(count) && Array.isArray(first) && first.every(isDifference)
    ? listed(first, count)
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
    const [differences, unknown] = [readListed(fields.differences), readListed(fields.unknown)];
    const validUntil = fields.validUntil === undefined ? undefined : new Date(String(fields.validUntil));
    if (!state || !differences || !unknown || !isCount(percent) || Number.isNaN(validUntil?.getTime()))
      return undefined;
    return typeof id === 'string' && /^[0-9a-f]{0,64}$/.test(id)
      ? { state, percent, validUntil, id, differences, unknown }
      : undefined;
  },
};
