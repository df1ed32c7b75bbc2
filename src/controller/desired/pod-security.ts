/** Builds the security contexts of the pods of members and Jobs, including their user and group IDs. */
import type {
  Container,
  PodSecurityContext,
  SecurityContext,
  VolumeMount,
} from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import type { PodDefaults } from './operator-settings-types.ts';

/** Uid and gid of the user mysql in the official image and in Debian's. */
export const MYSQL_IDS: PodSecurityContext = { runAsUser: 999, runAsGroup: 999, fsGroup: 999 };

/** The container settings that the Pod Security Standard `restricted` requires. */
export const unprivileged: SecurityContext = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
};
export const restricted: SecurityContext = { ...unprivileged, readOnlyRootFilesystem: true };

/**
 * Returns the security context that the user or the installation has chosen, or undefined to run as the
 * image's `mysql` user.
 */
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

/**
 * True if an init container must write an /etc/passwd (docs/adr/0031). The image may have no entry for the
 * pod's uid, and MySQL's auth_socket plugin needs a user name for it.
 */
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
