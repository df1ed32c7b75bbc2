/** As whom the pods of members and Jobs run. */
import type {
  Container,
  PodSecurityContext,
  SecurityContext,
  VolumeMount,
} from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import type { PodDefaults } from './settings.ts';

/** Uid and gid of the user mysql in the official image and in Debian's. */
const MYSQL_IDS: PodSecurityContext = { runAsUser: 999, runAsGroup: 999, fsGroup: 999 };

/** What the Pod Security Standard `restricted` asks of a container. */
export const unprivileged: SecurityContext = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
};
export const restricted: SecurityContext = { ...unprivileged, readOnlyRootFilesystem: true };

/** Undefined: the ids of the image's user mysql. */
const chosenContext = (
  { podTemplate }: MysqlSpec,
  { platformIds }: PodDefaults,
): PodSecurityContext | undefined => podTemplate?.securityContext ?? (platformIds ? {} : undefined);

export const podSecurity = (spec: MysqlSpec, defaults: PodDefaults): PodSecurityContext => ({
  runAsNonRoot: true,
  fsGroupChangePolicy: 'OnRootMismatch',
  seccompProfile: { type: 'RuntimeDefault' },
  ...(chosenContext(spec, defaults) ?? MYSQL_IDS),
});

/** The image may not know the pod's uid, and auth_socket needs a name for it. Then an init container writes an /etc/passwd (docs/adr/0031). */
export const needsPasswd = (spec: MysqlSpec, defaults: PodDefaults): boolean =>
  chosenContext(spec, defaults) !== undefined;

export const PASSWD = { name: 'passwd', run: 'passwd.sh' } as const;
const PASSWD_MOUNT: VolumeMount = {
  name: 'run',
  subPath: 'passwd',
  mountPath: '/etc/passwd',
  readOnly: true,
};

export const withPasswd = (container: Container): Container => ({
  ...container,
  volumeMounts: [...(container.volumeMounts ?? []), PASSWD_MOUNT],
});
