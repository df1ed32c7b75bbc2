/** Reads a Mysql's MysqlSources, and how far they have come, because the Mysql sleeps only after them. */
import type { Mysql } from '../../api/mysql.ts';
import { admitsSources, type MysqlSource, sourceObjectName } from '../../api/source.ts';
import { positionIn } from '../../api/source-record.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import { readSources } from '../../kubernetes/list-sources.ts';
import { isGtidSet } from '../../mysql/gtid.ts';

export interface SeenSource {
  readonly source: MysqlSource;
  /** The GTID set that the source has delivered. It is read only for a Mysql with spec.sleep. */
  readonly done: string;
}

/** Returns undefined, without a request, for a Mysql that lacks the user for sources. */
export async function readSourcesOf(
  { metadata: { namespace, name }, spec }: Mysql,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<SeenSource[] | undefined> {
  if (!admitsSources(spec)) return undefined;
  const sources = (await readSources(cluster, namespace, signal)).filter(
    (one) => one.spec.mysql.name === name,
  );
  return Promise.all(
    sources.map(async (source) => {
      const record = sourceObjectName(source.metadata.name);
      const done = spec.sleep && positionIn(await cluster.get('ConfigMap', namespace, record, signal))?.done;
      return { source, done: done && isGtidSet(done) ? done : '' };
    }),
  );
}
