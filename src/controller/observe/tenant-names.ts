/**
 * Lists the databases and users that a Mysql's admitted MysqlDatabases request. They are read from
 * Kubernetes, because a new tenant may not have reached the MySQL server yet.
 */
import { databaseName, type MysqlDatabase, mysqlOf } from '../../api/database.ts';
import type { Mysql } from '../../api/mysql.ts';
import { refKey, refOf } from '../../api/object-names-labels-and-ports.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import { readDatabases, splitByAdmission } from '../../kubernetes/list-and-admit-mysql-databases.ts';
import { ownerKey } from '../../mysql/accounts/tenant-owners-table.ts';

export async function readNamesOfTenants(
  mysql: Mysql,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<string[]> {
  const only = (one: MysqlDatabase) =>
    refKey(mysqlOf(one)) === refKey(refOf(mysql)) && one.spec.ensure !== 'absent';
  const asking = (await readDatabases(cluster, { only }, signal)) ?? [];
  return (await splitByAdmission(mysql, asking, cluster, signal)).admitted.flatMap((one) => [
    ownerKey('database', databaseName(one)),
    ...one.spec.users.flatMap(({ name, ensure }) => (ensure === 'absent' ? [] : ownerKey('user', name))),
  ]);
}
