/** The agent needs the server's uid: for auth_socket, and for the files that the two share. */
import { statSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Throws with the way out. Where neither the spec nor the platform names a uid, each container has that of its own image. Such a pod has the init
 * container passwd, which runs as the server does.
 */
export function checkUid(run: string, own: number | undefined): void {
  const server = statSync(join(run, 'passwd'), { throwIfNoEntry: false })?.uid;
  if (server === undefined || server === own) return;
  throw new Error(
    `the agent runs as uid ${own} and mysqld as ${server}: set runAsUser: ${server} in spec.podTemplate.securityContext`,
  );
}
