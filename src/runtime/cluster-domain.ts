/** The DNS domain of the Kubernetes cluster that this pod runs in. */
import { readFileSync } from 'node:fs';

/** The kubelet gives a pod the search domain NAMESPACE.svc.DOMAIN (Kubernetes docs, DNS for Services and Pods). Undefined outside a pod. */
export function clusterDomainOf(
  namespace: string | undefined,
  file: string = '/etc/resolv.conf',
): string | undefined {
  try {
    const search = /^search\s+(.*)$/m.exec(readFileSync(file, 'utf8'))?.[1]?.split(/\s+/);
    const own = `${namespace}.svc.`;
    return search?.find((domain) => domain.startsWith(own))?.slice(own.length);
  } catch {
    return undefined;
  }
}
