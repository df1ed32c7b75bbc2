/**
 * Warns about values that an agent publishes and the reconciler cannot parse. All other code treats such a
 * value as unknown, so the problem would otherwise go unnoticed.
 */
import { unreadableIn } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { Facts } from '../../facts/facts.ts';

export const agentWarnings = ({ members }: Facts): readonly string[] =>
  members.flatMap(({ name, report }) => {
    const values = unreadableIn(report?.agent).join(', ');
    return values
      ? [
          `The agent of ${name} publishes what this operator cannot read, so it is unknown: ${values}. Please report this as a bug.`,
        ]
      : [];
  });
