/**
 * Checks that the agent has the same uid as mysqld, which it needs for auth_socket and for their shared
 * files.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Throws an error that names the fix if the agent's uid differs from the server's. This can happen when
 * neither the spec nor the platform sets a uid, so that each container uses its image's. Such a pod has the
 * init container `passwd`, which runs with the server's uid and owns the file checked here.
 */
export function checkUid(run: string, own: number | undefined): void {
  const server = statSync(join(run, 'passwd'), { throwIfNoEntry: false })?.uid;
  if (server === undefined || server === own) return;
  throw new Error(
    `the agent runs as uid ${own} and mysqld as ${server}: set runAsUser: ${server} in spec.podTemplate.securityContext`,
  );
}
