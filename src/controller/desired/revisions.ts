/** The note on the StatefulSet by which pods outlive an upgrade of the operator (api/revisions.ts). It is written together with the template. */
import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { PodTemplateSpec } from 'kubernetes-types/core/v1.d.ts';
import { isOfGeneration } from '../../api/generation.ts';
import type { Live } from '../../api/live.ts';
import type { Mysql } from '../../api/mysql.ts';
import { newestRevision, noteOn, type RevisionNote, restartedAt } from '../../api/revisions.ts';
import { digest } from './digest.ts';

/** All in the spec that the template depends on: its test finds what is missing. */
const askedOfPods = ({
  spec: { image, resources, agent, config, credentialsSecret, podTemplate, initSql, metrics, sleep, follow },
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
    sleeps: sleep && true,
    // once it is promoted, removing spec.follow restarts nothing
    follows: follow && !status?.follow?.promotedAt ? [follow.credentialsSecret, follow.caSecret] : undefined,
  });

/** The first releases wrote no note. A template that they applied from the present spec is as asked. */
const noteOrImplied = (mysql: Mysql, live: Live<StatefulSet>): RevisionNote | undefined =>
  noteOn(live) ??
  (isOfGeneration(mysql, live)
    ? { template: '', asked: askedOfPods(mysql), restartedAt: restartedAt(live), alike: [] }
    : undefined);

export function revisionNote(
  mysql: Mysql,
  template: PodTemplateSpec,
  live: Live<StatefulSet> | undefined,
): RevisionNote {
  const note = live && noteOrImplied(mysql, live);
  const now: RevisionNote = {
    template: digest(template),
    asked: askedOfPods(mysql),
    askedButConfig: askedOfPods({ ...mysql, spec: { ...mysql.spec, config: {} } }),
    restartedAt: live ? restartedAt(live) : '',
    alike: [],
  };
  if (!note || note.restartedAt !== now.restartedAt) return now;
  if (isOnlyOurs(mysql, note, now, live)) return { ...now, alike: alikeFromNowOn(note, live) };
  return note.template === now.template ? { ...now, alike: note.alike } : now;
}

/**
 * The template changes although the owner has asked for nothing else, or only for another spec.config, which is judged pod by pod (facts/config.ts).
 * The live image is compared too: when somebody has edited the template, pods of that revision are not as asked.
 */
const isOnlyOurs = (mysql: Mysql, note: RevisionNote, now: RevisionNote, live: Live<StatefulSet>): boolean =>
  note.template !== now.template &&
  (note.asked === now.asked || note.askedButConfig === now.askedButConfig) &&
  live.spec?.template.spec?.containers[0]?.image === mysql.spec.image;

function alikeFromNowOn({ alike }: RevisionNote, live: Live<StatefulSet>): readonly string[] {
  const { updatedReplicas = 0, replicas = 0 } = live.status ?? {};
  const newest = newestRevision(live);
  const stillNeeded = updatedReplicas === replicas ? [] : alike;
  return [...new Set([...stillNeeded, ...(newest ? [newest] : [])])];
}

/** The revision that belongs into the note is not known yet. Without it, the change would restart every database. */
export function isTooEarly(mysql: Mysql, live: Live<StatefulSet> | undefined, wanted: StatefulSet): boolean {
  const note = live && noteOrImplied(mysql, live);
  if (!note || !wanted.spec || newestRevision(live) !== undefined) return false;
  return isOnlyOurs(mysql, note, revisionNote(mysql, wanted.spec.template, live), live);
}

/** Whether the live template was made from a spec that asked the same of the pods. */
export const isAsAsked = (mysql: Mysql, live: Live<StatefulSet>): boolean =>
  noteOrImplied(mysql, live)?.asked === askedOfPods(mysql);
