/** Builds the Job of an undo, which restores the data as a verification does, beside a private server. */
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

export const CONTAINER = 'undo';
const GIB = 2 ** 30;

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
  isDryRun: boolean,
): Named<Job> {
  const { name, namespace } = mysql.metadata;
  const { store, encryptionSecret } = mysql.spec.backup ?? {};
  const env: EnvVar[] = [
    { name: 'UNDO_REQUEST', value: jsonForEnv(request) },
    { name: 'DONORS', value: addressesOf(mysql, members) },
    { name: 'PRIMARY', value: `${primaryServiceName(name)}.${namespace}.svc:${SQL_PORT}` },
    { name: 'NODE_OPTIONS', value: NODE_OPTIONS },
    ...proxy,
  ];
  const steps = [{ name: CONTAINER, of: 'operator', run: 'undo', withServer: true, env }] as const;
  const data = scratchVolume(mysql, volumeSize(mysql));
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
 * Returns the size of a verification's volume, plus room for the old and the new values of every row. If the
 * size of the data is unknown, they are taken to fill half of that volume.
 */
function volumeSize(mysql: Mysql): string {
  const restore = bytesOf(scratchSize(mysql));
  const data = mysql.status?.backup?.lastSuccessfulBackup?.dataBytes ?? restore / 2;
  return `${Math.ceil((restore + 2 * data) / GIB)}Gi`;
}
