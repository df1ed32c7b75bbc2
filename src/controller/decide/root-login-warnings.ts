/**
 * Warns if root cannot log in with the password in its Secret. Each member's agent tries the login
 * (src/agent/tasks/accounts/check-root-login.ts).
 *
 * Legacy (pods of 3b61ee4): Agents of that release do not test root's login, so their members get no warning
 * about it.
 */
import { secretName } from '../../api/object-names-labels-and-ports.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import type { RootLogin } from '../../mysql/agent-protocol/root-login-result-codec.ts';
import type { Facts } from '../facts/facts.ts';
import { names } from './message-parts.ts';

export function rootWarnings({ name, spec, members }: Facts): readonly string[] {
  const secret = `the Secret ${spec.credentialsSecret ?? secretName(name)}`;
  const on = (outcome: RootLogin): string =>
    names(members.filter(({ report }) => readValue(report?.agent, 'root') === outcome));
  const missing = on('missing');
  const denied = on('denied');
  const policy = "If MySQL has refused to set a password, as validate_password may, the pod's log says so.";
  return [
    ...(missing ? [`root@% is missing on ${missing}. Each start creates it from ${secret}. ${policy}`] : []),
    ...(denied
      ? [
          `root@% cannot log in on ${denied} with the password in ${secret}, which each start sets again. To change it, change root-password there. ${policy}`,
        ]
      : []),
  ];
}
