/** Lists MysqlSources, in an installation that may lack their CRD. */
import type { MysqlSource } from '../api/source.ts';
import { Permanent } from '../errors.ts';
import type { Cluster } from './client-interface.ts';

const PAGE_SIZE = 500;

/**
 * Lists the MysqlSources of one namespace, or of all, except those that are being deleted. There are none if
 * the installation lacks their CRD or the RBAC rules for it.
 */
export async function readSources(
  cluster: Cluster,
  namespace: string | undefined,
  signal: AbortSignal,
): Promise<MysqlSource[]> {
  const found: MysqlSource[] = [];
  try {
    const pages = namespace
      ? [await cluster.list('MysqlSource', namespace, {}, signal)]
      : cluster.pages('MysqlSource', { limit: PAGE_SIZE }, signal);
    for await (const page of pages) found.push(...page.filter(({ metadata }) => !metadata.deletionTimestamp));
  } catch (error) {
    if (!(error instanceof Permanent && (error.code === 403 || error.code === 404))) throw error;
  }
  return found;
}
