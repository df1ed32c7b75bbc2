/**
 * The findings of preflight checks. An obstacle stops the copy, and a warning does not.
 * Each text is a sentence without its full stop.
 */

import { abbreviateList } from '../../../util/abbreviate-list.ts';
import type { PreflightFacts, ValueOrFailure } from './input-types.ts';

export interface Finding {
  readonly kind: 'obstacle' | 'warning';
  readonly text: string;
}

export type Check = (facts: PreflightFacts) => readonly Finding[];

export const obstacle = (text: string): Finding => ({ kind: 'obstacle', text });
export const warning = (text: string): Finding => ({ kind: 'warning', text });

/**
 * Runs `check` on a value that was read. If the read failed, reports that `subject` could not be checked;
 * `unchecked` makes that finding an obstacle or a warning.
 */
export const checkIfReadable = <Value>(
  subject: string,
  reading: ValueOrFailure<Value>,
  unchecked: (text: string) => Finding,
  check: (value: Value) => readonly Finding[],
): readonly Finding[] =>
  'value' in reading
    ? check(reading.value)
    : [unchecked(`The check of ${subject} has failed: ${reading.failure}`)];

const MAX_NAMES = 8;

/** Returns one finding that lists the names, or no finding if the list is empty. */
export function findingForNames(
  names: readonly string[],
  finding: (list: string) => Finding,
): readonly Finding[] {
  if (names.length === 0) return [];
  return [finding(abbreviateList(names.slice(0, MAX_NAMES), names.length))];
}
