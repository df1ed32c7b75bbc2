/** Derives a member's connection details from its pod. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../api/kubernetes-object.ts';
import type { Mysql } from '../api/mysql.ts';
import { certificateName, parsePodName, podHost, refOf } from '../api/object-names-labels-and-ports.ts';
import type { Member } from './members-interface.ts';
import { canReloadCertificate } from './upgrade-paths.ts';

/** Returns the member that runs in the pod, or undefined if the pod has no IP address or no ordinal. */
export function memberOf(mysql: Mysql, pod: Live<Pod>): Member | undefined {
  const { name } = pod.metadata;
  const ordinal = parsePodName(name)?.ordinal;
  const address = pod.status?.podIP;
  if (ordinal === undefined || !address) return undefined;
  const member = { name, ordinal, address, host: podHost(refOf(mysql), name) };
  return canPresentCertificate(mysql, pod) ? member : { ...member, skipCertificateCheck: true };
}

/**
 * True if the pod's server can present the certificate of the TLS Secret, which old MySQL versions cannot.
 *
 * Legacy (pods of 256a944): Pods of that release do not mount the TLS Secret, so their certificate is not
 * checked until they are replaced.
 */
export function canPresentCertificate({ metadata: { name } }: Mysql, { spec }: Live<Pod>): boolean {
  const image = spec?.containers.find((container) => container.name === 'mysqld')?.image ?? '';
  const isMounted =
    spec?.volumes?.some(({ secret }) => secret?.secretName === certificateName(name)) ?? false;
  return isMounted && canReloadCertificate(image);
}
