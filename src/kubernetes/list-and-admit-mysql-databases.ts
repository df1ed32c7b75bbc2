/** Lists MysqlDatabases, and determines which of them a Mysql admits as tenants. */

import type { MysqlDatabase } from '../api/database.ts';
import type { Mysql } from '../api/mysql.ts';
import { Permanent } from '../errors.ts';
import type { Cluster } from './client-interface.ts';
import { matchesLabelSelector } from './match-label-selector.ts';

const PAGE_SIZE = 1_000;

interface Scope {
  /** The namespace to list, or undefined for all namespaces. */
  readonly namespace?: string | undefined;
  readonly only?: (database: MysqlDatabase) => boolean;
}

/**
 * Lists the MysqlDatabases in the scope, except those that are being deleted. Returns undefined if the
 * installation lacks their CRD or the RBAC rules for it. Callers must not treat that as an empty list, which
 * would lock the tenants' accounts.
 */
export async function readDatabases(
  cluster: Cluster,
  { namespace, only = () => true }: Scope,
  signal: AbortSignal,
): Promise<MysqlDatabase[] | undefined> {
  const found = new Map<string, MysqlDatabase>();
  try {
    const pages = namespace
      ? [await cluster.list('MysqlDatabase', namespace, {}, signal)]
      : cluster.pages('MysqlDatabase', { limit: PAGE_SIZE }, signal);
    for await (const page of pages)
      for (const one of page.filter(only)) {
        const { managedFields: _, ...metadata } = one.metadata;
        if (!metadata.deletionTimestamp) found.set(metadata.uid, { ...one, metadata });
      }
  } catch (error) {
    if (error instanceof Permanent && (error.code === 403 || error.code === 404)) return undefined;
    throw error;
  }
  return [...found.values()];
}

export type TenantAdmission = Readonly<Record<'admitted' | 'refused', readonly MysqlDatabase[]>>;

/**
 * Splits the MysqlDatabases that refer to this Mysql into admitted and refused ones. The Mysql admits its own
 * namespace and those that `spec.sharing` allows.
 */
export async function splitByAdmission(
  { metadata, spec: { sharing = {} } }: Mysql,
  databases: readonly MysqlDatabase[],
  cluster: Cluster,
  signal: AbortSignal,
): Promise<TenantAdmission> {
  const { namespaces = [], namespaceSelector: selector } = sharing;
  const allowed = new Set([metadata.namespace, ...namespaces]);
  const isAdmitted = (one: MysqlDatabase): boolean => allowed.has(one.metadata.namespace);
  if (selector && !databases.every(isAdmitted)) {
    // Match the selector here and not on the API server, where a label's text could be parsed as a selector
    // expression.
    for await (const page of cluster.pages('Namespace', { limit: PAGE_SIZE }, signal))
      for (const { name, labels = {} } of page.map((one) => one.metadata))
        if (matchesLabelSelector(selector, labels)) allowed.add(name);
  }
  return { admitted: databases.filter(isAdmitted), refused: databases.filter((one) => !isAdmitted(one)) };
}
