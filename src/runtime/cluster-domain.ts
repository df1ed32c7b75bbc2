/** Detects the DNS domain of the Kubernetes cluster that this pod runs in. */
import { readFileSync } from 'node:fs';

/**
 * Returns the cluster domain from resolv.conf, or undefined outside a pod. The kubelet gives each pod the
 * search domain NAMESPACE.svc.DOMAIN (Kubernetes docs, DNS for Services and Pods).
 */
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
