/** What gives the server of a Job the system time zone of the members. A follower's preflight compares it, and a backup that records none is replayed in it. */
import { posix } from 'node:path';
import type { EnvVar } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import type { Mounted } from '../features/follow/desired.ts';

const ZONE_FILES = /^\/(etc\/localtime|usr\/share\/zoneinfo)\//;
/** Another pod may not get a claim, and nobody would fill an emptyDir. */
const SHAREABLE = ['hostPath', 'configMap', 'secret', 'projected'];

export function zoneOf({ podTemplate = {} }: MysqlSpec): Mounted & { readonly env: readonly EnvVar[] } {
  const { env = [], volumes = [], volumeMounts = [] } = podTemplate;
  const shareable = volumes.filter((volume) => SHAREABLE.some((kind) => kind in volume));
  const mounts = volumeMounts.filter(
    ({ name, mountPath }) =>
      ZONE_FILES.test(posix.normalize(`${mountPath}/`)) && shareable.some((volume) => volume.name === name),
  );
  // the user's names may be those of the Job's own volumes
  const renamed = <Named extends { readonly name: string }>(named: Named): Named => ({
    ...named,
    name: `zone-${shareable.findIndex(({ name }) => name === named.name)}`,
  });
  return {
    env: env.filter(({ name }) => name === 'TZ'),
    volumes: shareable.filter(({ name }) => mounts.some((mount) => mount.name === name)).map(renamed),
    mounts: mounts.map(renamed),
  };
}
