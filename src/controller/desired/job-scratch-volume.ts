/** Builds the ephemeral scratch volume that is created and deleted with a Job's pod. */
import type { Volume } from 'kubernetes-types/core/v1.d.ts';
import { type Mysql, scratchClassOf } from '../../api/mysql.ts';
import { NOT_BACKED_UP } from '../../api/velero-labels.ts';
import { withCommonMetadata } from './owner-references.ts';
import { bytesOf, withinSpec } from './volume-size.ts';

/** Returns the size that holds one copy of the data, as a backup or a verification needs it. */
export const scratchSize = (mysql: Mysql, backup = mysql.spec.backup): string =>
  `${backup?.storage?.size ?? withinSpec(mysql, mysql.status?.storage?.size)}`;

export function scratchVolume(mysql: Mysql, size: string): Volume {
  const storageClassName = scratchClassOf(mysql.spec);
  return {
    name: 'data',
    ephemeral: {
      volumeClaimTemplate: {
        metadata: withCommonMetadata(mysql, { labels: NOT_BACKED_UP }),
        spec: {
          accessModes: ['ReadWriteOnce'],
          ...(storageClassName ? { storageClassName } : {}),
          resources: { requests: { storage: size } },
        },
      },
    },
  };
}

/** Returns the size of a scratch volume in bytes, or 0 for any other volume. */
export const scratchBytesOf = ({ ephemeral }: Volume): number =>
  bytesOf(ephemeral?.volumeClaimTemplate?.spec.resources?.requests?.storage);
