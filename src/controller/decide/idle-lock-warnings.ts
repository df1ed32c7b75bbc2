/**
 * Reports an idle lock holder that blocks statements on the primary. The operator does not end the holder,
 * because only the application knows whether that is safe.
 */
import { describeHolder, howToRelease } from '../../mysql/activity/describe-lock-holders.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import type { Facts } from '../facts/facts.ts';

export function idleLockWarnings({ primary }: Facts): readonly string[] {
  const found = readValue(primary?.report?.agent, 'idle_holder');
  if (!found) return [];
  const { holder, object } = found;
  return [
    `Statements on ${primary?.name} queue behind ${describeHolder(holder)}, which is idle and holds a lock on ${object}. ${howToRelease(holder)}.`,
  ];
}
