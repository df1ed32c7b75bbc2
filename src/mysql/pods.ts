/** Pods as the members that they are. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../api/live.ts';
import type { Mysql } from '../api/mysql.ts';
import { certificateName, parsePodName, podHost, refOf } from '../api/names.ts';
import type { Member } from './members.ts';
import { canShowPair } from './upgrade.ts';

/** Undefined for a pod that has no address (yet). */
export function memberOf(mysql: Mysql, pod: Live<Pod>): Member | undefined {
  const { name } = pod.metadata;
  const ordinal = parsePodName(name)?.ordinal;
  const address = pod.status?.podIP;
  if (ordinal === undefined || !address) return undefined;
  const member = { name, ordinal, address, host: podHost(refOf(mysql), name) };
  return canProve(mysql, pod) ? member : { ...member, skipCertificateCheck: true };
}

/** An old server cannot show the certificate of the Secret. A pod from before there was one has none to show, and is about to be replaced. */
export function canProve({ metadata: { name } }: Mysql, { spec }: Live<Pod>): boolean {
  const image = spec?.containers.find((container) => container.name === 'mysqld')?.image ?? '';
  const isMounted =
    spec?.volumes?.some(({ secret }) => secret?.secretName === certificateName(name)) ?? false;
  return isMounted && canShowPair(image);
}
