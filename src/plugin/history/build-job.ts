/** Builds the Job that searches the binary log, from the template of the operator's own Jobs. */
import { randomBytes } from 'node:crypto';
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import type { EnvVar, Pod, Volume } from 'kubernetes-types/core/v1.d.ts';
import type { HistoryQuery } from '../../api/history.ts';
import type { Live, Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { LABEL, podHost, podName, SQL_PORT } from '../../api/object-names-labels-and-ports.ts';
import { NOT_BACKED_UP } from '../../api/velero-labels.ts';
import { jobTemplate } from '../../controller/desired/job-template.ts';
import { withTlsTrustMount } from '../../controller/desired/job-tls-trust.ts';
import { withCommonMetadata } from '../../controller/desired/owner-references.ts';
import { canPresentCertificate } from '../../mysql/member-from-pod.ts';
import type { Installation } from './find-installation.ts';

export const CONTAINER = 'history';
/** The deadline and the time to live remove the Job of a plugin that was killed. */
export const DEADLINE_SECONDS = 3_600;
const TTL_SECONDS = 300;
/** The young generation is limited, because V8 would keep enlarging it during a long search. */
export const NODE_OPTIONS = '--max-old-space-size=160 --max-semi-space-size=2';

/** `members` are the pods of the Mysql, or undefined if only the bucket is to be read. */
export function historyJob(
  mysql: Mysql,
  members: readonly Live<Pod>[] | undefined,
  { image, defaults, proxy = [] }: Installation,
  query: HistoryQuery,
): Named<Job> {
  const { name, namespace } = mysql.metadata;
  const { store, encryptionSecret } = mysql.spec.backup ?? {};
  const env: EnvVar[] = [
    // Escape dollar signs, because the kubelet would expand `$(NAME)` and `$$` in a table's name.
    { name: 'HISTORY_QUERY', value: JSON.stringify(query).replaceAll('$', '\\u0024') },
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
  // The Job itself lacks the labels by which the reconciler lists its own Jobs.
  const labels = { [LABEL.jobOf]: name, [LABEL.job]: 'history', ...NOT_BACKED_UP };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      ...withCommonMetadata(mysql, { labels }),
      namespace,
      name: `${name}-history-${randomBytes(3).toString('hex')}`,
    },
    spec: {
      template,
      backoffLimit: 0,
      activeDeadlineSeconds: DEADLINE_SECONDS,
      ttlSecondsAfterFinished: TTL_SECONDS,
    },
  };
}

/**
 * Lists the members by their own DNS names. The headless Service also leads to the doorbell, so it would wake
 * a Mysql that has fallen asleep while the Job was starting.
 */
function addressesOf({ metadata, spec }: Mysql, members: readonly Live<Pod>[]): string {
  const wanted = Array.from({ length: spec.size }, (_, ordinal) => podName(metadata.name, ordinal));
  const names = new Set([...wanted, ...members.map((pod) => pod.metadata.name)]);
  return [...names].map((pod) => `${podHost(metadata, pod)}:${SQL_PORT}`).join();
}

/** Lets the pod start without the ConfigMap and the members' passwords, which a deleted Mysql may lack. */
function forBucketOnly(volume: Volume): Volume {
  const { name, configMap } = volume;
  if (name === 'credentials') return { name, emptyDir: {} };
  return configMap ? { name, configMap: { ...configMap, optional: true } } : volume;
}
