/**
 * Builds the volumes and ConfigMap entries that the seed Job and the members need for spec.follow. Only these
 * pods read the source's Secrets and connect to the source; the reconciler never does.
 */
import type { Volume, VolumeMount } from 'kubernetes-types/core/v1.d.ts';
import {
  acceptedDifferences,
  isSourceDeclaredLost,
  isToBePromoted,
} from '../../../api/follower-promotion.ts';
import { isPromoted, type Mysql, type MysqlSpec } from '../../../api/mysql.ts';
import { NOT_COMPARED } from '../../../api/object-names-labels-and-ports.ts';
import {
  type FollowSettings,
  formatFollowSettings,
  type PromotionRequest,
} from '../../../mysql/config/follow-settings-codec.ts';

type Follow = NonNullable<MysqlSpec['follow']>;

export interface VolumesAndMounts {
  readonly volumes: readonly Volume[];
  readonly mounts: readonly VolumeMount[];
}

export function followVolumesAndMounts({ follow }: MysqlSpec): VolumesAndMounts {
  if (!follow) return { volumes: [], mounts: [] };
  // The Secrets are optional, so that the pod can start and report a missing key, and so that members still
  // start if the Secrets are deleted after the promotion.
  const keysOf = (name: string, ...keys: string[]) => ({
    secret: { name, items: keys.map((key) => ({ key, path: key })), optional: true },
  });
  const sources = [
    keysOf(follow.credentialsSecret, 'username', 'password'),
    ...(follow.caSecret ? [keysOf(follow.caSecret, 'ca.crt')] : []),
  ];
  return {
    volumes: [{ name: 'follow', projected: { defaultMode: 0o440, sources } }],
    mounts: [{ name: 'follow', mountPath: '/etc/mysql-follow', readOnly: true }],
  };
}

export const followSettingsLine = (
  mode: FollowSettings['mode'],
  { host, port = 3306, caSecret }: Follow,
): string => formatFollowSettings({ mode, host, port, verifies: Boolean(caSecret) });

/**
 * Returns the ConfigMap entries that instruct the agent to follow or promote. Returns undefined if the Mysql
 * is not a follower or is already promoted.
 */
export function followConfigMapEntries(
  mysql: Mysql,
): { readonly follow: string; readonly promotion?: string } | undefined {
  const { follow, readOnly, users = [] } = mysql.spec;
  if (!follow || isPromoted(mysql)) return undefined;
  if (readOnly || !isToBePromoted(mysql)) return { follow: followSettingsLine('follow', follow) };
  if (isSourceDeclaredLost(mysql)) return { follow: followSettingsLine('force', follow) };
  const accepted = acceptedDifferences(mysql);
  const { writersStoppedSeconds } = follow;
  const needsProof = accepted !== NOT_COMPARED;
  const request: PromotionRequest = {
    ...(needsProof && { proof: { accepted, declaredUsers: users.map(({ name }) => name) } }),
    ...(writersStoppedSeconds && { writersStoppedSeconds }),
  };
  // In the mode `promote`, agents of every release promote without comparing. A promotion that needs a
  // comparison therefore keeps the mode `follow`.
  return {
    follow: followSettingsLine(needsProof ? 'follow' : 'promote', follow),
    promotion: JSON.stringify(request),
  };
}
