/** The two Secrets as accounts, and as the certificates by which members prove who they are. */
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import { OPERATOR_USER, REPLICATION_USER } from '../../api/accounts.ts';
import { knownCertificates, SECRET_KEY, valueIn } from '../../api/secrets.ts';
import type { Access } from '../members.ts';

/** Undefined while a key is missing: without all of them no member can be asked. */
export function accessOf(secret: Secret | undefined, tls: Secret | undefined): Access | undefined {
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
