/** A value of an agent that does not parse counts as unknown everywhere else. Here it is named, as nothing else would show it. */
import { unreadableIn } from '../../../mysql/protocol/values.ts';
import type { Facts } from '../../facts/facts.ts';

export const agentWarnings = ({ members }: Facts): readonly string[] =>
  members.flatMap(({ name, answer }) => {
    const values = unreadableIn(answer?.agent).join(', ');
    return values
      ? [
          `The agent of ${name} publishes what this operator cannot read, so it is unknown: ${values}. Please report this as a bug.`,
        ]
      : [];
  });
