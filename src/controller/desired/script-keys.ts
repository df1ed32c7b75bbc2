/**
 * The scripts in the ConfigMap (docs/adr/0007). Their keys have a prefix, because pods of the releases whose agent was a script read the plain names:
 * those keys stay as they are, until no such pod is left.
 */
import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Pod, PodSpec } from 'kubernetes-types/core/v1.d.ts';
import { endOf } from '../../api/ended.ts';
import type { Live } from '../../api/live.ts';
import { newestRevision } from '../../api/revisions.ts';
import type { Scripts } from '../../mysql/scripts.ts';

/** It copies the keys with the prefix into the pod, and runs one of them. */
const START = 'start.sh';
const PREFIX = 'script.';
const OWN_COPY = '/var/run/mysqld/scripts';

export const startCommand = (script: string): string[] => ['bash', `/etc/mysql-operator/${START}`, script];

/** For a probe or a hook. It goes on working whatever another version of the operator makes of the ConfigMap. */
export const ownCopyCommand = (script: string): string[] => ['bash', `${OWN_COPY}/${script}`];

const forEach = (names: readonly string[], text: (name: string) => string): Scripts =>
  Object.fromEntries(names.map((name) => [name, `${text(name)}\n`]));

const starter = (name: string): string => `exec bash "\${0%/*}/${START}" ${name}`;

/** The Jobs of all releases call these, and get the scripts of the operator that reads their results. */
const JOB_STARTERS = forEach(['adopt.sh', 'clone.sh', 'facts.sh', 'serve.sh'], starter);

/** A released one comes first: a released pod must not begin with a copy of our scripts. */
const PASSWD_STARTER = forEach(['passwd.sh'], starter);

/** For released pods whose keys were deleted. One that has no copy with its agent fails, and is replaced. */
const TO_OWN_COPY = forEach(['run.sh', 'probe.sh', 'stop.sh'], (name) =>
  [
    `own=\${RUN:-/var/run/mysqld}/scripts`,
    `[ ! -e "$own/watch.sh" ] || exec bash "$own/${name}"`,
    name === 'probe.sh'
      ? `exec bash "\${0%/*}/${PREFIX}probe.sh"`
      : "echo 'the scripts of this pod are gone from the ConfigMap: delete the pod' >&2; exit 1",
  ].join('\n'),
);

/** Who may read the released keys: released members, or perhaps a pod that began a moment ago. */
export type ReleasedReaders = 'members' | 'unknown' | 'none';

export function releasedReaders(
  set: Live<StatefulSet> | undefined,
  members: readonly Pod[],
  jobs: readonly Pod[],
): ReleasedReaders {
  if ([set?.spec?.template, ...members].some((pod) => isReleased(pod?.spec))) return 'members';
  // a controller that has not seen the new template still makes pods from the old one
  const mayStartOld = set !== undefined && newestRevision(set) === undefined;
  return mayStartOld || jobs.some((pod) => endOf(pod) === 0) ? 'unknown' : 'none';
}

const isReleased = (pod: PodSpec | undefined): boolean =>
  pod?.containers.some(({ command = [], args = [] }) =>
    [...command, ...args].includes('/etc/mysql-operator/run.sh'),
  ) ?? false;

export function scriptKeys(scripts: Scripts, live: Scripts = {}, readers: ReleasedReaders = 'none'): Scripts {
  const released = Object.entries(live).filter(([key]) => /^[a-z-]+\.sh$/.test(key));
  const own = Object.entries(scripts).map(([name, text]) => [name === START ? name : PREFIX + name, text]);
  return {
    ...PASSWD_STARTER,
    ...(readers === 'members' && TO_OWN_COPY),
    ...(readers !== 'none' && Object.fromEntries(released)),
    ...JOB_STARTERS,
    ...Object.fromEntries(own),
  };
}
