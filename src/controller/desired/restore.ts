/** A restore: the volume claim of member 0, made before the StatefulSet would make it, and the Job that fills it. */
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import type { EnvVar, PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import type { Named } from '../../api/live.ts';
import type { Mysql, MysqlSpec } from '../../api/mysql.ts';
import { ANNOTATION, claimName, LABEL, restoreName } from '../../api/names.ts';
import { digest } from './digest.ts';
import { jobTemplate, type Step } from './job.ts';
import { ownedMetadata } from './owner.ts';
import type { PodDefaults } from './settings.ts';
import { claimTemplate } from './statefulset.ts';

type Restore = NonNullable<MysqlSpec['restore']>;

/** Which run a Job is. When the user changes anything that may have kept it from its end, it is another one. */
export const restoreId = ({
  spec: { restore, backup, image, config, podTemplate, jobPodTemplate },
}: Mysql): string =>
  digest({ restore, store: restore?.store ?? backup?.store, image, config, podTemplate, jobPodTemplate });

/** Whose data a claim holds. The store of new backups may change later, and the data are the same. */
export const restoredFrom = ({ spec }: Mysql): string => digest(spec.restore);

export function restoredClaim(mysql: Mysql): Named<PersistentVolumeClaim> {
  const { namespace, name } = mysql.metadata;
  const template = claimTemplate(mysql, undefined);
  return {
    ...template,
    metadata: {
      ...template.metadata,
      namespace,
      name: claimName(name, 0),
      annotations: { ...template.metadata?.annotations, [ANNOTATION.restoring]: restoreId(mysql) },
    },
  };
}

export function restoreJob(
  mysql: Mysql,
  restore: Restore,
  image: string,
  defaults?: PodDefaults,
): Named<Job> {
  const { name } = mysql.metadata;
  const { spec } = jobTemplate(
    {
      mysql,
      kind: 'restore',
      image,
      defaults,
      steps: restore.server ? stepsFromServer(restore.server) : stepsFromStore(restore),
      data: { name: 'data', persistentVolumeClaim: { claimName: claimName(name, 0) } },
      store: restore.server ? undefined : (restore.store ?? mysql.spec.backup?.store),
      encryptionSecret: restore.encryptionSecret ?? mysql.spec.backup?.encryptionSecret,
    },
    3,
  );
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: ownedMetadata(mysql, restoreName(name), {
      labels: { [LABEL.job]: 'restore' },
      annotations: {
        [ANNOTATION.restoring]: restoreId(mysql),
        [ANNOTATION.generation]: `${mysql.metadata.generation}`,
      },
    }),
    // what was wrong may lie outside of the spec, as in a Secret: a failed restore is tried anew after an hour
    spec: { ...spec, ttlSecondsAfterFinished: 3_600 },
  };
}

const adopt: Step = { name: 'adopt', of: 'member', run: 'adopt.sh' };

function stepsFromStore(restore: Restore): readonly [Step, ...Step[]] {
  const { store, name, namespace, backup, targetTime, beforeGtid } = restore;
  const env = Object.entries({
    // the field that a refusal of the store names
    STORE_FIELD: store && 'spec.restore.store',
    CLUSTER_NAMESPACE: namespace,
    CLUSTER_NAME: name,
    BACKUP: backup,
    TARGET_TIME: targetTime,
    BEFORE_GTID: beforeGtid,
  }).flatMap(([variable, value]): EnvVar[] => (value ? [{ name: variable, value }] : []));
  return [
    { name: 'facts', of: 'member', run: 'facts.sh' },
    { name: 'fetch', of: 'operator', run: 'fetch', env },
    adopt,
  ];
}

function stepsFromServer({
  host,
  port = 3306,
  credentialsSecret,
}: NonNullable<Restore['server']>): readonly [Step, ...Step[]] {
  const secret = (name: string, key: string): EnvVar => ({
    name,
    valueFrom: { secretKeyRef: { name: credentialsSecret, key } },
  });
  const env = [
    { name: 'DONORS', value: `${host}:${port}` },
    secret('CLONE_USER', 'username'),
    secret('CLONE_PASSWORD', 'password'),
  ];
  return [{ name: 'clone', of: 'member', run: 'clone.sh', env }, adopt];
}
