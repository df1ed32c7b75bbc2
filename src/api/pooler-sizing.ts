/** Derives the number of pooler pods and their connection limits from spec.pooler and its defaults. */
import type { Mysql, MysqlSpec } from './mysql.ts';

const DEFAULT_REPLICAS = 2;
/**
 * The fraction of max_connections that the pooler uses by default. While old pods drain during a rollout, it
 * can use twice as much.
 */
const DEFAULT_CONNECTION_SHARE = 0.4;

/**
 * True if the spec requests a pooler, or if the status shows that one from an earlier spec may still exist.
 */
export const mayHavePooler = ({ spec, status }: Mysql): boolean =>
  (spec.pooler ?? status?.pooler) !== undefined;

/** Returns the desired number of pooler pods. A hibernated Mysql accepts no connections, so it has none. */
export const poolerReplicas = ({ pooler, size }: MysqlSpec): number =>
  pooler && size > 0 ? (pooler.replicas ?? DEFAULT_REPLICAS) : 0;

export function serverConnectionsOfPod({ pooler = {} }: MysqlSpec, maxConnections: number): number {
  const { replicas = DEFAULT_REPLICAS, maxServerConnections = maxConnections * DEFAULT_CONNECTION_SHARE } =
    pooler;
  return Math.max(
    1,
    Math.floor(Math.min(maxServerConnections, maxConnections * 2 * DEFAULT_CONNECTION_SHARE) / replicas),
  );
}
