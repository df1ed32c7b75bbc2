/** Builds the settings by which the agent decides that its member is idle. */

import type { MysqlSpec } from '../../../api/mysql.ts';
import {
  METRICS_USER,
  OPERATOR_USER,
  POOLER_USER,
  REPLICATION_USER,
} from '../../../api/operator-account-names.ts';
import { admitsSources, SOURCE_USER } from '../../../api/source.ts';
import { durationOf } from '../../../api/timestamp.ts';
import { idleSettingsLine } from '../../../mysql/agent-protocol/idle-detection-codecs.ts';

/** Returns the agent's settings line with the idle time and the ignored users, or '' without spec.sleep. */
export function idleSettings(spec: MysqlSpec): string {
  const { sleep, pooler } = spec;
  if (!sleep) return '';
  const own = [OPERATOR_USER, REPLICATION_USER, METRICS_USER, ...(pooler ? [POOLER_USER] : [])];
  const ignored = [...own, ...(admitsSources(spec) ? [SOURCE_USER] : []), ...(sleep.ignoreUsers ?? [])];
  const seconds = Math.max(60, durationOf(sleep.afterIdle) / 1_000);
  return idleSettingsLine.write({ seconds, ignoredUsers: ignored });
}
