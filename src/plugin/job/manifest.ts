/** Builds the parts that the manifests of the plugin's Jobs have in common. */
import type { Job, JobSpec } from 'kubernetes-types/batch/v1.d.ts';
import type { Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { LABEL } from '../../api/object-names-labels-and-ports.ts';
import { NOT_BACKED_UP } from '../../api/velero-labels.ts';
import type { JobKind } from '../../controller/desired/job-step-types.ts';
import { withCommonMetadata } from '../../controller/desired/owner-references.ts';

/** The time to live and the Job's deadline remove the Job of a plugin that was killed. */
const TTL_SECONDS = 300;
/** The young generation is limited, because V8 would keep enlarging it during long work. */
export const NODE_OPTIONS = '--max-old-space-size=160 --max-semi-space-size=2';

/** Returns JSON without dollar signs, because the kubelet would expand `$(NAME)` and `$$` in a variable. */
export const jsonForEnv = (value: object): string => JSON.stringify(value).replaceAll('$', '\\u0024');

export function pluginJob(mysql: Mysql, kind: JobKind, name: string, spec: JobSpec): Named<Job> {
  // The Job itself lacks the labels by which the reconciler lists its own Jobs.
  const labels = { [LABEL.jobOf]: mysql.metadata.name, [LABEL.job]: kind, ...NOT_BACKED_UP };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { ...withCommonMetadata(mysql, { labels }), namespace: mysql.metadata.namespace, name },
    spec: { ...spec, ttlSecondsAfterFinished: TTL_SECONDS },
  };
}
