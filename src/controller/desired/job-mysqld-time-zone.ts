/**
 * Gives the MySQL server in a Job the same system time zone as the members. A follower's preflight compares
 * this zone with the source's, and a backup that records no zone is replayed in it.
 */
import { posix } from 'node:path';
import type { EnvVar } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import type { VolumesAndMounts } from '../features/follow/desired.ts';

const ZONE_FILES = /^\/(etc\/localtime|usr\/share\/zoneinfo)\//;
/**
 * The kinds of volume from which a Job can mount the members' time zone files. A claim may not be attachable
 * to a second pod, and an emptyDir would stay empty.
 */
const SHAREABLE = ['hostPath', 'configMap', 'secret', 'projected'];

export function timeZoneParts({
  podTemplate = {},
}: MysqlSpec): VolumesAndMounts & { readonly env: readonly EnvVar[] } {
  const { env = [], volumes = [], volumeMounts = [] } = podTemplate;
  const shareable = volumes.filter((volume) => SHAREABLE.some((kind) => kind in volume));
  const mounts = volumeMounts.filter(
    ({ name, mountPath }) =>
      ZONE_FILES.test(posix.normalize(`${mountPath}/`)) && shareable.some((volume) => volume.name === name),
  );
  // Rename the user's volumes, because their names may clash with those of the Job's own volumes.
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
