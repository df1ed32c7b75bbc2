/** Builds the Job that searches the binary log, from the template of the operator's own Jobs. */
import { randomBytes } from 'node:crypto';
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import type { EnvVar, Pod, Volume } from 'kubernetes-types/core/v1.d.ts';
import type { HistoryQuery } from '../../api/history.ts';
import type { Live, Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { jobTemplate } from '../../controller/desired/job-template.ts';
import { withTlsTrustMount } from '../../controller/desired/job-tls-trust.ts';
import { canPresentCertificate } from '../../mysql/member-from-pod.ts';
import type { Installation } from '../job/find-installation.ts';
import { jsonForEnv, NODE_OPTIONS, pluginJob } from '../job/manifest.ts';
import { addressesOf } from '../job/members.ts';

export const CONTAINER = 'history';
export const DEADLINE_SECONDS = 3_600;

/** `members` are the pods of the Mysql, or undefined if only the bucket is to be read. */
export function historyJob(
  mysql: Mysql,
  members: readonly Live<Pod>[] | undefined,
  { image, defaults, proxy = [] }: Installation,
  query: HistoryQuery,
): Named<Job> {
  const { name } = mysql.metadata;
  const { store, encryptionSecret } = mysql.spec.backup ?? {};
  const env: EnvVar[] = [
    { name: 'HISTORY_QUERY', value: jsonForEnv(query) },
    { name: 'DONORS', value: members ? addressesOf(mysql, members) : '' },
    { name: 'NODE_OPTIONS', value: NODE_OPTIONS },
    ...proxy,
  ];
  const steps = [{ name: CONTAINER, of: 'operator', run: 'history', env }] as const;
  const data = { name: 'data', emptyDir: {} };
  const plain = jobTemplate(
    { mysql, kind: 'history', image, defaults, steps, data, store, encryptionSecret },
    0,
  );
  const canVerify = members?.every((pod) => canPresentCertificate(mysql, pod));
  const { template = {} } = (canVerify ? withTlsTrustMount(name, plain, 'containers') : plain).spec ?? {};
  if (!members && template.spec?.volumes) template.spec.volumes = template.spec.volumes.map(forBucketOnly);
  const spec = { template, backoffLimit: 0, activeDeadlineSeconds: DEADLINE_SECONDS };
  return pluginJob(mysql, 'history', `${name}-history-${randomBytes(3).toString('hex')}`, spec);
}

/** Lets the pod start without the ConfigMap and the members' passwords, which a deleted Mysql may lack. */
function forBucketOnly(volume: Volume): Volume {
  const { name, configMap } = volume;
  if (name === 'credentials') return { name, emptyDir: {} };
  return configMap ? { name, configMap: { ...configMap, optional: true } } : volume;
}
