/** Builds the Jobs of an undo, whose program runs beside a private server. */
import { randomBytes } from 'node:crypto';
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import type { EnvVar, Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Live, Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { primaryServiceName, SQL_PORT } from '../../api/object-names-labels-and-ports.ts';
import { type UndoRequest, undoIdOf } from '../../api/undo.ts';
import { scratchSize, scratchVolume } from '../../controller/desired/job-scratch-volume.ts';
import { jobTemplate } from '../../controller/desired/job-template.ts';
import { withTlsTrustMount } from '../../controller/desired/job-tls-trust.ts';
import { ownerReference } from '../../controller/desired/owner-references.ts';
import { bytesOf } from '../../controller/desired/volume-size.ts';
import { canPresentCertificate } from '../../mysql/member-from-pod.ts';
import type { Installation } from '../job/find-installation.ts';
import { jsonForEnv, NODE_OPTIONS, pluginJob } from '../job/manifest.ts';
import { addressesOf } from '../job/members.ts';
import { obstacleToRestore } from './find-obstacle.ts';

export const CONTAINER = 'undo';
const GIB = 2 ** 30;
/**
 * The size of the first Job's volume. It suffices for any one transaction that a group accepts by default.
 */
const LOG_VOLUME_BYTES = 4 * GIB;

/** How a Job gets the old rows. `why` is a clause for the plan. */
export type JobWork =
  { readonly job: 'log'; readonly volumeBytes?: number } | { readonly job: 'restore'; readonly why: string };

/** Returns the same name whenever a command is repeated. It has at most 56 characters. */
export const undoName = ({ metadata }: Mysql, request: UndoRequest): string =>
  `${metadata.name}-undo-${undoIdOf(request).slice(0, 10)}`;

/** A dry run has a Job of its own, so that it never shows an old plan or deletes the Job of a real undo. */
const dryRunName = ({ metadata }: Mysql): string =>
  `${metadata.name}-undo-dry-${randomBytes(3).toString('hex')}`;

export function undoJob(
  mysql: Mysql,
  members: readonly Live<Pod>[],
  { image, defaults, proxy = [] }: Installation,
  request: UndoRequest,
  { isDryRun, work }: { readonly isDryRun: boolean; readonly work: JobWork },
): Named<Job> {
  const { name, namespace } = mysql.metadata;
  const { store, encryptionSecret } = mysql.spec.backup ?? {};
  const restorableFrom = obstacleToRestore(mysql)
    ? undefined
    : mysql.status?.backup?.firstRecoverabilityPoint;
  const bytes = volumeBytes(mysql, work);
  const env: EnvVar[] = [
    { name: 'UNDO_REQUEST', value: jsonForEnv(request) },
    ...(work.job === 'restore'
      ? // The kubelet would expand `$(NAME)`, and turns `$$` into one dollar sign.
        [{ name: 'UNDO_RESTORE_REASON', value: work.why.replaceAll('$', () => '$$') }]
      : [
          { name: 'UNDO_VOLUME_BYTES', value: String(bytes) },
          { name: 'UNDO_RESTORABLE_FROM', value: restorableFrom ?? 'never' },
        ]),
    { name: 'DONORS', value: addressesOf(mysql, members) },
    { name: 'PRIMARY', value: `${primaryServiceName(name)}.${namespace}.svc:${SQL_PORT}` },
    { name: 'NODE_OPTIONS', value: NODE_OPTIONS },
    ...proxy,
  ];
  const run = work.job === 'log' ? 'undo-log' : 'undo';
  const steps = [{ name: CONTAINER, of: 'operator', run, withServer: true, env }] as const;
  const data = scratchVolume(mysql, `${bytes / GIB}Gi`);
  const plain = jobTemplate(
    { mysql, kind: 'undo', image, defaults, steps, data, store, encryptionSecret },
    0,
  );
  const canVerify = members.every((pod) => canPresentCertificate(mysql, pod));
  const { spec = plain.spec } = canVerify ? withTlsTrustMount(name, plain, 'containers') : plain;
  const job = pluginJob(mysql, 'undo', isDryRun ? dryRunName(mysql) : undoName(mysql, request), spec);
  // The Job goes with its Mysql, so that it cannot write to a new one of the same name.
  return {
    ...job,
    metadata: { ...job.metadata, ownerReferences: [{ ...ownerReference(mysql), controller: false }] },
  };
}

/**
 * Returns the size of the Job's volume, in whole GiB. A restore needs that of a verification, plus room for
 * the old and the new values of every row. If the size of the data is unknown, they are taken to fill half of
 * a verification's volume.
 */
function volumeBytes(mysql: Mysql, work: JobWork): number {
  const restore = bytesOf(scratchSize(mysql));
  const data = mysql.status?.backup?.lastSuccessfulBackup?.dataBytes ?? restore / 2;
  const forRestore = restore + 2 * data;
  // A small Mysql gets less than LOG_VOLUME_BYTES, because its namespace's storage quota may not allow that.
  const forLog = Math.max(2 * GIB, Math.min(LOG_VOLUME_BYTES, forRestore));
  return Math.ceil((work.job === 'restore' ? forRestore : (work.volumeBytes ?? forLog)) / GIB) * GIB;
}
