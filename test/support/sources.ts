/** Manifests for the tests of MysqlSources. */
import type { MysqlSpec } from '../../src/api/mysql.ts';
import type { JsonObject } from '../../src/dev/fakes/kubernetes/index.ts';

/** The fields that a Mysql needs for sources. */
export const PREPARED = {
  config: { binlog_row_metadata: 'FULL' },
  users: [
    { name: 'event_source', grants: [{ level: '*.*', privileges: ['REPLICATION SLAVE', 'REFERENCES'] }] },
  ],
} satisfies Partial<MysqlSpec>;

/** Returns the MysqlSource `orders` of the Mysql `db`. */
export const aSource = (spec: object = {}): JsonObject => ({
  apiVersion: 'example.com/v1alpha1',
  kind: 'MysqlSource',
  metadata: { namespace: 'default', name: 'orders' },
  spec: { mysql: { name: 'db' }, tables: ['app.orders'], sink: { uri: 'http://sink.test' }, ...spec },
});
