/**
 * The StatefulSet. It is Parallel, because members must find each other to start a group. It is OnDelete, because the function decides which member
 * is disturbed next. Its replicas are the durable membership (facts/membership.ts) and not spec.size.
 */

import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import { agentContainerOf } from '../../api/agent-container.ts';
import type { Live, Named } from '../../api/live.ts';
import type { Mysql } from '../../api/mysql.ts';
import { DEFAULT_STORAGE } from '../../api/mysql.ts';
import { ANNOTATION, nodesServiceName, selectorLabels, statefulSetName } from '../../api/names.ts';
import { NOT_BACKED_UP } from '../../api/velero.ts';
import { withTrackedMetadata } from './common-metadata.ts';
import { containerMinimum, minimumNote } from './container-minimum.ts';
import { withMinimum } from './member-resources.ts';
import { ownedMetadata } from './owner.ts';
import { podTemplate } from './pod-template.ts';
import { revisionNote } from './revisions.ts';
import type { Membership, PodDefaults } from './settings.ts';

/** Undefined: the operator does not know its own image now, and the live template has no agent whose image could stay. */
export const agentImageFor = (
  ownImage: string | undefined,
  live: StatefulSet | undefined,
): string | undefined => ownImage ?? agentContainerOf(live?.spec?.template.spec)?.image;

/** Without an image for the agent, the live template stays and members can still be added, stopped and started. Undefined: there is none. */
export function statefulSet(
  mysql: Mysql,
  membership: Membership,
  live: Live<StatefulSet> | undefined,
  ownImage: string | undefined,
  defaults?: PodDefaults,
  /** Why the live one cannot create a pod. */
  refusal?: string,
): Named<StatefulSet> | undefined {
  const { name } = mysql.metadata;
  const agentImage = agentImageFor(ownImage, live);
  const minimum = containerMinimum(mysql.spec, live, refusal);
  const fitted = minimum ? { ...mysql, spec: withMinimum(mysql.spec, minimum) } : mysql;
  const template = agentImage ? podTemplate(fitted, agentImage, defaults) : live?.spec?.template;
  if (!template) return undefined;
  const revisions = agentImage
    ? JSON.stringify(revisionNote(mysql, template, live))
    : live?.metadata.annotations?.[ANNOTATION.revisions];
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: ownedMetadata(mysql, statefulSetName(name), {
      // restored before its claims, it would make empty ones
      labels: NOT_BACKED_UP,
      annotations: {
        ...(revisions && { [ANNOTATION.revisions]: revisions }),
        ...(minimum && { [ANNOTATION.containerMinimum]: minimumNote(minimum) }),
        ...(membership.sizeBeforeStop === undefined
          ? {}
          : { [ANNOTATION.members]: `${membership.sizeBeforeStop}` }),
      },
    }),
    spec: {
      replicas: membership.replicas,
      serviceName: nodesServiceName(name),
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: 'OnDelete' },
      revisionHistoryLimit: 3,
      // Always Retain: the controller would only handle claims whose pods exist, and a StatefulSet that is deleted by hand must not delete the data.
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Retain' },
      selector: { matchLabels: selectorLabels(name) },
      template,
      volumeClaimTemplates: [claimTemplate(mysql, live)],
    },
  };
}

/** The API server allows no change of it, so the live size, class and metadata stay. Claims are mended one by one (claims.ts). */
export function claimTemplate(mysql: Mysql, live: StatefulSet | undefined): PersistentVolumeClaim {
  const stored = live?.spec?.volumeClaimTemplates?.find((claim) => claim.metadata?.name === 'data');
  const liveSpec = stored?.spec;
  const { labels, annotations } =
    stored?.metadata ?? withTrackedMetadata(mysql, { labels: selectorLabels(mysql.metadata.name) });
  const storage = liveSpec?.resources?.requests?.storage ?? mysql.spec.storage?.size ?? DEFAULT_STORAGE;
  const storageClassName = liveSpec ? liveSpec.storageClassName : mysql.spec.storage?.storageClassName;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data', ...(labels && { labels }), ...(annotations && { annotations }) },
    spec: {
      accessModes: ['ReadWriteOnce'],
      ...(storageClassName === undefined ? {} : { storageClassName }),
      resources: { requests: { storage: `${storage}` } },
    },
  };
}
