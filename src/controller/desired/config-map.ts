/**
 * Builds the ConfigMap `<name>-config`, with mysqld's option files, the pod's scripts and the URLs to which
 * the agent posts events. A change of it never restarts a member. Of the MySQL settings, only the dynamic
 * variables of spec.config reach a running server (src/agent/tasks/config).
 */
import type { ConfigMap } from 'kubernetes-types/core/v1.d.ts';
import type { Named } from '../../api/kubernetes-object.ts';
import { isArchived, type Mysql, specSize } from '../../api/mysql.ts';
import { configMapName } from '../../api/object-names-labels-and-ports.ts';
import { GRACE_PERIOD_KEY } from '../../mysql/activity/session-grace-period.ts';
import { REPLICATION_KEY, replicationSettings } from '../../mysql/agent-protocol/replica-lag-codecs.ts';
import {
  ROW_COMPARISON_KEY,
  rowComparisonSettings,
} from '../../mysql/agent-protocol/row-comparison-codecs.ts';
import { KEEP_BINLOGS_KEY } from '../../mysql/agent-protocol/volume-settings-and-usage-codecs.ts';
import { REPLICAS_KEY } from '../../mysql/config/follow-settings-codec.ts';
import { initCnf, myCnf, storageSettings } from '../../mysql/config/my-cnf.ts';
import { followConfigMapEntries } from '../features/follow/desired.ts';
import { idleSettings } from '../features/sleep/desired-idle-settings.ts';
import { configStamp } from './config-digest.ts';
import { type LegacyScriptReaders, scriptKeys } from './config-map-scripts.ts';
import { groupNameOf } from './credentials-secret.ts';
import { initSqlSettings } from './init-sql-volume.ts';
import type { DesiredSettings } from './operator-settings-types.ts';
import { ownedMetadata } from './owner-references.ts';
import { bytesOf, largest } from './volume-size.ts';

/**
 * True if the member is expected to run without a group at its next start, and so gets a larger buffer pool
 * (scripts/lib/memory.sh). A wrong expectation is safe, because every start of a group shrinks that pool.
 */
const staysStandalone = ({ spec, status }: Mysql): boolean =>
  spec.size <= 1 && (!status?.bootstrap || status.bootstrap.standalone === true);

export function configMap(
  mysql: Mysql,
  liveGroupName: string | undefined,
  settings: DesiredSettings,
  live?: ConfigMap,
  readers?: LegacyScriptReaders,
  replicas = mysql.spec.size,
): Named<ConfigMap> {
  const { name } = mysql.metadata;
  const comparison = mysql.status?.unloggedWrites?.request;
  const gracePeriod = mysql.spec.transactionGracePeriodSeconds;
  const follow = followConfigMapEntries(mysql);
  const volume = bytesOf(largest(specSize(mysql), mysql.status?.storage?.size));
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: ownedMetadata(mysql, configMapName(name)),
    data: {
      ...scriptKeys(settings.scripts, live?.data, readers),
      ...initSqlSettings(mysql.spec),
      'init.cnf': initCnf(mysql.spec.config),
      'my.cnf': myCnf(liveGroupName ?? groupNameOf(mysql), mysql.spec.config, configStamp(mysql.spec)),
      ...(settings.memberRouting ? { 'member-routing': 'on' } : {}),
      // Write the proxy settings even without spec.backup, because a kubelet may give the first Job a
      // slightly stale ConfigMap.
      ...(settings.jobProxy ? { 'job-proxy': JSON.stringify(settings.jobProxy) } : {}),
      ...(mysql.spec.sleep && { sleep: idleSettings(mysql.spec) }),
      // A follower's agent needs the number of members to know whether all have joined. Give it the replica
      // count rather than spec.size: during a scale-down, a member that is about to leave would otherwise be
      // counted in place of one that must still join.
      ...(follow && { ...follow, [REPLICAS_KEY]: `${replicas}` }),
      ...(!follow && staysStandalone(mysql) && { standalone: 'on' }),
      ...(comparison && { 'member-comparison': comparison }),
      ...(mysql.status?.members?.some(({ catchUp }) => catchUp) && { [KEEP_BINLOGS_KEY]: 'on' }),
      ...(gracePeriod !== undefined && { [GRACE_PERIOD_KEY]: `${gracePeriod}` }),
      ...(mysql.spec.replication && { [REPLICATION_KEY]: replicationSettings.write(mysql.spec.replication) }),
      ...(mysql.spec.rowComparison && {
        [ROW_COMPARISON_KEY]: rowComparisonSettings.write(mysql.spec.rowComparison),
      }),
      'nudge-url': settings.notifyUrl,
      'archive-url': isArchived(mysql) ? settings.archiveUrl : '',
      storage: storageSettings(volume, mysql.spec.storage?.binlogPercent, mysql.spec.config),
    },
  };
}
