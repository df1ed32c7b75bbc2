/** What the seed Job and the members need for spec.follow. Only these pods read the source's Secrets and connect to it, never the operator. */
import type { Volume, VolumeMount } from 'kubernetes-types/core/v1.d.ts';
import { isPromoted, type Mysql, type MysqlSpec } from '../../api/mysql.ts';
import { ANNOTATION, LOST_SOURCE } from '../../api/names.ts';
import { type FollowSettings, formatFollowSettings } from '../../mysql/follow-settings.ts';

type Follow = NonNullable<MysqlSpec['follow']>;

export interface Mounted {
  readonly volumes: readonly Volume[];
  readonly mounts: readonly VolumeMount[];
}

export function followParts({ follow }: MysqlSpec): Mounted {
  if (!follow) return { volumes: [], mounts: [] };
  // optional: the scripts can say what is missing, and members must still start when the Secrets are deleted after the promotion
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

export const sourceLine = (mode: FollowSettings['mode'], { host, port = 3306, caSecret }: Follow): string =>
  formatFollowSettings({ mode, host, port, verifies: Boolean(caSecret) });

export const isSourceDeclaredLost = ({ metadata }: Mysql): boolean =>
  (metadata.annotations?.[ANNOTATION.acceptDataLoss] ?? '')
    .split(',')
    .some((one) => one.trim() === LOST_SOURCE);

export const isToBePromoted = (mysql: Mysql): boolean =>
  mysql.spec.follow?.promote === true || isSourceDeclaredLost(mysql);

/** For the ConfigMap. Undefined: there is nothing to follow. */
export function followSettings(mysql: Mysql): string | undefined {
  const { follow, readOnly } = mysql.spec;
  if (!follow || isPromoted(mysql)) return undefined;
  if (readOnly || !isToBePromoted(mysql)) return sourceLine('follow', follow);
  return sourceLine(isSourceDeclaredLost(mysql) ? 'force' : 'promote', follow);
}
