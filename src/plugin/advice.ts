/** The command that helps next. Where only waiting helps, it is the one that watches. */

import type { MemberStatus, Mysql } from '../api/mysql.ts';
import { conditionOf } from '../api/mysql.ts';
import { ANNOTATION, LABEL, restoreName } from '../api/names.ts';
import { unusedValue } from '../api/requests.ts';

type Advice = (mysql: Mysql, name: string) => string | undefined;

const isDegraded = ({ status }: Mysql): boolean => conditionOf(status, 'Degraded')?.status === 'True';

/**
 * Where the cause stands: in the Events of what should make the pod, in those of the pod, or in the log of its server. An earlier operator does not
 * report `crashed`; the description of the pod then shows how the server ended.
 */
function whyAway({ name: pod, state, crashed }: MemberStatus, cluster: string): string {
  if (state === 'Missing') return `kubectl describe statefulset ${cluster}`;
  return state === 'NotReady' && !crashed ? `kubectl describe pod ${pod}` : `kubectl logs ${pod} -c mysqld`;
}

const inspectMember: Advice = ({ status }, name) => {
  const away = status?.members?.find(({ message }) => message !== undefined);
  return away && whyAway(away, name);
};

/** An ignored annotation stays. kubectl refuses to replace it unasked, and the same value would ask nothing. */
function rebuildArguments({ metadata, status }: Mysql, member: string): string {
  const key = ANNOTATION.rebuild;
  if (metadata.annotations?.[key] === undefined) return `${key}=${member}`;
  return `--overwrite ${key}=${unusedValue(key, member, status?.requests?.used)}`;
}

/** There is no candidate while a rebuild runs, where a clone is no way out, and from an earlier operator. The message then says what to do. */
const rebuild: Advice = (mysql, name) => {
  const { status } = mysql;
  const member = status?.rebuildCandidate;
  if (member)
    return `kubectl annotate mysql ${name} ${rebuildArguments(mysql, member)}    # first save what only ${member} has: this erases it`;
  return conditionOf(status, 'Progressing')?.status === 'True' ? undefined : `kubectl describe mysql ${name}`;
};

/** By the reason of Ready. Only for those after which a person has something to do. */
const ADVICE: Readonly<Record<string, Advice>> = {
  '': () => 'kubectl mysql check',
  Healthy: (mysql, name) =>
    isDegraded(mysql) ||
    mysql.status?.storage?.warning ||
    conditionOf(mysql.status, 'WritesRejected')?.reason === 'TransactionTooLarge'
      ? `kubectl edit mysql ${name}`
      : `kubectl mysql connect ${name}`,
  Paused: (_, name) => `kubectl patch mysql ${name} --type merge -p '{"spec":{"paused":false}}'`,
  // more members would turn a standalone one into a group for good
  Hibernated: ({ status }, name) =>
    `kubectl scale mysql ${name} --replicas ${status?.bootstrap?.standalone ? 1 : Math.max(3, Object.keys(status?.volumes ?? {}).length)}`,
  Asleep: (_, name) => `kubectl mysql connect ${name}`,
  Invalid: (_, name) => `kubectl edit mysql ${name}`,
  InitSqlFailed: ({ spec: { initSql } }) =>
    initSql &&
    `kubectl edit ${initSql.secret ? `secret ${initSql.secret}` : `configmap ${initSql.configMap}`}`,
  Restoring: (mysql, name) =>
    isDegraded(mysql) ? `kubectl logs job/${restoreName(name)} --all-containers` : undefined,
  Following: (_, name) => `kubectl mysql promote ${name}    # when you are ready to cut over`,
  Promoting: (_, name) => `kubectl mysql promote ${name}`,
  FollowBroken: ({ status }) => `kubectl logs ${status?.primary} -c mysqld`,
  ReadOnly: (_, name) => `kubectl mysql connect ${name}`,
  Errant: rebuild,
  TablesDiffer: rebuild,
  Unsafe: ({ status }, name) =>
    status?.settings?.membersMayDiffer || status?.unloggedWrites?.request
      ? `kubectl mysql checksum ${name}`
      : `kubectl describe mysql ${name}`,
  NotWritable: ({ status }, name) => {
    const cause = conditionOf(status, 'Available')?.reason ?? '';
    if (['DiskFull', 'TooManyConnections'].includes(cause)) return `kubectl edit mysql ${name}`;
    return ['DiskError', 'CommitsStalled'].includes(cause)
      ? `kubectl logs ${status?.primary} -c mysqld`
      : `kubectl mysql connect ${name}`;
  },
  StorageDegraded: (_, name) => `kubectl describe pvc -l ${LABEL.cluster}=${name}`,
  // it shows why an image cannot be pulled, and the last lines of an agent that crashed
  AgentFailing: ({ status }) => {
    const member = status?.members?.find(({ agentFailure }) => agentFailure);
    return member && `kubectl describe pod ${member.name}`;
  },
  FullOutage: inspectMember,
  // their node may be gone, and with it their logs
  QuorumLost: (_, name) => `kubectl get pods -l ${LABEL.cluster}=${name} -o wide`,
  WaitingForPods: inspectMember,
  Joining: inspectMember,
};

export function adviceFor(mysql: Mysql): string {
  const { name } = mysql.metadata;
  const reason = conditionOf(mysql.status, 'Ready')?.reason ?? '';
  return ADVICE[reason]?.(mysql, name) ?? `kubectl get mysql ${name} --watch`;
}
