/** Reads the credentials and trusted certificates for connections to members from a Mysql's two Secrets. */
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import { OPERATOR_USER, REPLICATION_USER } from '../../api/operator-account-names.ts';
import { knownCertificates, SECRET_KEY, valueIn } from '../../api/secret-keys-and-values.ts';
import type { Access } from '../members-interface.ts';

/**
 * Builds the `Access` from the credentials Secret and the TLS Secret. Returns undefined if a password or the
 * group name is missing, in which case no member can be queried.
 */
export function accessFromSecrets(secret: Secret | undefined, tls: Secret | undefined): Access | undefined {
  const operator = valueIn(secret, SECRET_KEY.operator);
  const replication = valueIn(secret, SECRET_KEY.replication);
  const groupName = valueIn(secret, SECRET_KEY.groupName);
  if (!operator || !replication || !groupName) return undefined;
  return {
    operator: { user: OPERATOR_USER, password: operator },
    replication: { user: REPLICATION_USER, password: replication },
    groupName,
    certificates: knownCertificates(tls),
  };
}
