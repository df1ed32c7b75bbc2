/**
 * Computes the StatefulSet annotation that lists equivalent pod revisions, so that an operator upgrade
 * restarts no pod (api/up-to-date-statefulset-revisions.ts). This revision record is written together with
 * the template.
 */
import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { PodTemplateSpec } from 'kubernetes-types/core/v1.d.ts';
import { isOfGeneration } from '../../api/applied-generation.ts';
import type { Live } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import {
  newestRevision,
  type RevisionRecord,
  restartedAt,
  revisionRecordOn,
} from '../../api/up-to-date-statefulset-revisions.ts';
import { digest } from './detect-object-drift.ts';

/**
 * Returns a digest of all spec fields on which the pod template depends. A test detects fields that are
 * missing here.
 */
const podFieldsDigest = ({
  spec: {
    image,
    resources,
    agent,
    config,
    credentialsSecret,
    podTemplate,
    initSql,
    metrics,
    sleep,
    follow,
    components,
  },
  status,
}: Mysql): string =>
  digest({
    image,
    resources,
    agent: agent?.resources,
    config,
    credentialsSecret,
    podTemplate,
    initSql,
    metrics,
    components,
    sleeps: sleep && true,
    // Ignore spec.follow after the promotion, so that removing it restarts no pod.
    follows: follow && !status?.follow?.promotedAt ? [follow.credentialsSecret, follow.caSecret] : undefined,
  });

/**
 * Returns the StatefulSet's revision record: the annotation that says from which spec its template was built,
 * and which older pod revisions need no restart.
 *
 * Legacy (data of 256a944): StatefulSets of that release have no revision record, so a template that was
 * applied from the current generation is assumed to match the spec.
 */
const recordOrImplied = (mysql: Mysql, live: Live<StatefulSet>): RevisionRecord | undefined =>
  revisionRecordOn(live) ??
  (isOfGeneration(mysql, live)
    ? { template: '', asked: podFieldsDigest(mysql), restartedAt: restartedAt(live), alike: [] }
    : undefined);

export function revisionRecord(
  mysql: Mysql,
  template: PodTemplateSpec,
  live: Live<StatefulSet> | undefined,
): RevisionRecord {
  const record = live && recordOrImplied(mysql, live);
  const now: RevisionRecord = {
    template: digest(template),
    asked: podFieldsDigest(mysql),
    askedButConfig: podFieldsDigest({ ...mysql, spec: { ...mysql.spec, config: {} } }),
    restartedAt: live ? restartedAt(live) : '',
    alike: [],
  };
  if (!record || record.restartedAt !== now.restartedAt) return now;
  if (canKeepPods(mysql, record, now, live)) return { ...now, alike: nextEquivalentRevisions(record, live) };
  return record.template === now.template ? { ...now, alike: record.alike } : now;
}

/**
 * True if the pod template changes in a way that needs no rolling restart: through a change of the operator,
 * or of spec.config, for which each pod is checked separately (facts/member-config-state.ts). The live
 * template must also have the spec's image, since it may have been edited by hand.
 */
const canKeepPods = (
  mysql: Mysql,
  record: RevisionRecord,
  now: RevisionRecord,
  live: Live<StatefulSet>,
): boolean =>
  record.template !== now.template &&
  (record.asked === now.asked || record.askedButConfig === now.askedButConfig) &&
  live.spec?.template.spec?.containers[0]?.image === mysql.spec.image;

function nextEquivalentRevisions({ alike }: RevisionRecord, live: Live<StatefulSet>): readonly string[] {
  const { updatedReplicas = 0, replicas = 0 } = live.status ?? {};
  const newest = newestRevision(live);
  const stillNeeded = updatedReplicas === replicas ? [] : alike;
  return [...new Set([...stillNeeded, ...(newest ? [newest] : [])])];
}

/**
 * True if an update of the pod template that should restart no pod must wait for the StatefulSet controller
 * to publish the current revision's name. The update lists that revision as still up to date, and without the
 * name every member would be restarted.
 */
export function mustAwaitRevision(
  mysql: Mysql,
  live: Live<StatefulSet> | undefined,
  wanted: StatefulSet,
): boolean {
  const record = live && recordOrImplied(mysql, live);
  if (!record || !wanted.spec || newestRevision(live) !== undefined) return false;
  return canKeepPods(mysql, record, revisionRecord(mysql, wanted.spec.template, live), live);
}

/** True if the live template was built from the same pod-related spec fields as the current ones. */
export const hasCurrentPodFields = (mysql: Mysql, live: Live<StatefulSet>): boolean =>
  recordOrImplied(mysql, live)?.asked === podFieldsDigest(mysql);

/**
 * True if applying this template replaces all pods, after an edit of the spec or a rollout restart. Some
 * edits, such as a promotion, leave the template as it is, and so replace none.
 */
export function beginsRollingUpdate(
  mysql: Mysql,
  template: PodTemplateSpec,
  live: Live<StatefulSet>,
): boolean {
  const record = recordOrImplied(mysql, live);
  const now = revisionRecord(mysql, template, live);
  if (record?.restartedAt !== now.restartedAt) return true;
  return record.template !== now.template && !canKeepPods(mysql, record, now, live);
}
