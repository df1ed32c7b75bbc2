/** Tells from a Mysql's spec and status whether an undo can work, before a Job or a wake is spent on it. */
import { isArchived, isFollower, type Mysql } from '../../api/mysql.ts';
import { OLDEST_UNDO_VERSION } from '../../api/undo.ts';
import { compareVersions } from '../../mysql/dialect-for-version.ts';

/** Returns why no transaction of this Mysql can be undone, with the way out, or undefined if one can. */
export function obstacleToUndo(mysql: Mysql): string | undefined {
  const { metadata, spec, status } = mysql;
  const { name } = metadata;
  if (isFollower(mysql))
    return `${name} follows another server, and is read-only. Undo the mistake on that server, or promote ${name} first`;
  if (spec.readOnly) return `${name} has spec.readOnly, and an undo must write. Remove that field first`;
  if (spec.size === 0) return `${name} is hibernated. Raise its spec.size first`;
  if (spec.paused && status?.sleep?.phase === 'Asleep')
    return `${name} is asleep, and cannot wake while it has spec.paused. Remove that field first`;
  // A sleeping Mysql reports no versions of its members.
  const version =
    status?.members?.find((member) => member.version)?.version ??
    status?.backup?.lastSuccessfulBackup?.version;
  if (version && compareVersions(version, OLDEST_UNDO_VERSION) < 0)
    return `an undo needs MySQL ${OLDEST_UNDO_VERSION} or later, and ${name} runs ${version}. Repair the rows from a restore or a dump instead`;
  return undefined;
}

/** Returns why the old rows cannot be restored, with the way out, or undefined if they can. */
export function obstacleToRestore(mysql: Mysql): string | undefined {
  const { name } = mysql.metadata;
  if (!mysql.spec.backup) return `${name} has no spec.backup. Set it to prepare for later mistakes`;
  if (!isArchived(mysql))
    return `${name} has spec.backup.continuous: false. kubectl mysql restore can restore its last backup`;
  if (!mysql.status?.backup?.firstRecoverabilityPoint)
    return `${name} has no backup yet. kubectl mysql backups shows why`;
  return undefined;
}
