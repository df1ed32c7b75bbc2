/**
 * Names the members on which a lock holds up new passwords of the system accounts. Each member's agent sets
 * these passwords (src/agent/tasks/accounts/rotate-system-account-passwords.ts).
 *
 * Legacy (pods of b9a49cb): Agents of that release do not publish this wait, so their members are not named.
 */
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import type { Facts } from '../facts/facts.ts';
import { describeWait } from '../facts/locks-blocking-user-changes.ts';

export const waitingPasswords = ({ members }: Facts): readonly string[] =>
  members.flatMap(({ name, report }) => {
    const wait = readValue(report?.agent, 'password_wait');
    if (!wait) return [];
    const why = wait.holder
      ? describeWait({ member: name, holder: wait.holder })
      : `the change waits for a backup or a clone on ${name}, which holds a lock, and is tried again`;
    return `the passwords of root and the operator's accounts: ${why}`;
  });
