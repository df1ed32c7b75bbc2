/**
 * Mounts the public part of the Secret `<name>-certificate` into a Job. With this mount, the Job verifies a
 * member's certificate before it sends a password (docs/adr/0024).
 */
import type { JobTemplateSpec } from 'kubernetes-types/batch/v1.d.ts';
import { certificateName } from '../../api/object-names-labels-and-ports.ts';
import { EARLIER_CERTIFICATES_KEY, PAIR_KEY } from '../../api/secret-keys-and-values.ts';

/** `readers` names the list of containers that connect to members. */
export function withTlsTrustMount(
  cluster: string,
  template: JobTemplateSpec,
  readers: 'initContainers' | 'containers' = 'initContainers',
): JobTemplateSpec {
  const job = structuredClone(template);
  const pod = job.spec?.template.spec;
  pod?.volumes?.push({
    name: 'trust',
    secret: {
      secretName: certificateName(cluster),
      items: [PAIR_KEY.certificate, PAIR_KEY.authority, EARLIER_CERTIFICATES_KEY].map((key) => ({
        key,
        path: key,
      })),
      defaultMode: 0o440,
      // If the Secret is missing, the folder is empty and the Job trusts no member.
      optional: true,
    },
  });
  for (const { volumeMounts } of pod?.[readers] ?? [])
    volumeMounts?.push({ name: 'trust', mountPath: '/etc/mysql-trust', readOnly: true });
  return job;
}
