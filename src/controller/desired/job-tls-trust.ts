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
  const { spec } = template;
  const pod = spec?.template.spec;
  if (!spec || !pod) return template;
  const volume = {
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
  };
  const mount = { name: 'trust', mountPath: '/etc/mysql-trust', readOnly: true };
  const containers = pod[readers]?.map((container) => ({
    ...container,
    volumeMounts: [...(container.volumeMounts ?? []), mount],
  }));
  const mounted = { ...pod, volumes: [...(pod.volumes ?? []), volume], [readers]: containers };
  return { ...template, spec: { ...spec, template: { ...spec.template, spec: mounted } } };
}
