/** Derives `status.tls`: the expiry of the members' certificate, and warnings about it. */

import type { MysqlStatus } from '../../api/mysql.ts';
import { certificateName } from '../../api/object-names-labels-and-ports.ts';
import { certificateIn, PAIR_KEY, textIn } from '../../api/secret-keys-and-values.ts';
import { timestamp } from '../../api/timestamp.ts';
import { tlsKeyPairIn } from '../desired/validate-tls-key-pair.ts';
import type { Observed } from '../observe/observed.ts';

/**
 * How long before the certificate expires the status warns. The operator and cert-manager both renew their
 * certificates much earlier.
 */
const EXPIRY_WARNING_MS = 7 * 86_400_000;

/**
 * Returns `status.tls`, or undefined if there is neither a certificate nor a warning. The warning's text
 * changes only when the problem does, so that each problem causes one Event.
 */
export function certificateExpiryStatus({ mysql, children, givenTls, at }: Observed): MysqlStatus['tls'] {
  const { name } = mysql.metadata;
  const { tlsSecret } = mysql.spec;
  const end = certificateIn(textIn(children.tls, PAIR_KEY.certificate))?.validToDate;
  const given = givenTls ? tlsKeyPairIn(givenTls, at) : 'does not exist';
  const warnings = [
    ...(tlsSecret && typeof given === 'string'
      ? [
          `spec.tlsSecret: the Secret ${tlsSecret} ${given}. Until that is fixed, the members present the certificate in ${certificateName(name)}.`,
        ]
      : []),
    ...(end && end.getTime() - at.getTime() < EXPIRY_WARNING_MS
      ? [
          `The certificate of the members ${end > at ? 'expires' : 'has expired'} on ${timestamp(end)}. ${
            tlsSecret
              ? `Renew the one in the Secret ${tlsSecret}.`
              : 'The operator renews it once it may write objects again.'
          }`,
        ]
      : []),
  ];
  if (!end && warnings.length === 0) return undefined;
  return {
    ...(end ? { notAfter: timestamp(end) } : {}),
    ...(warnings.length > 0 ? { warning: warnings.join(' ') } : {}),
  };
}
