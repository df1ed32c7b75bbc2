/**
 * Builds the members' StatefulSet. Its pod management is Parallel, because members must find each other to
 * start a group. Its update strategy is OnDelete, because the reconciler decides which member restarts next.
 * Its replica count is the durable membership (facts/member-count.ts), which can differ from spec.size.
 */

import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { PersistentVolumeClaim, PodTemplateSpec } from 'kubernetes-types/core/v1.d.ts';
import { agentContainerOf } from '../../api/find-agent-container.ts';
import type { Live, Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { DEFAULT_STORAGE } from '../../api/mysql.ts';
import {
  ANNOTATION,
  nodesServiceName,
  selectorLabels,
  statefulSetName,
} from '../../api/object-names-labels-and-ports.ts';
import { NOT_BACKED_UP } from '../../api/velero-labels.ts';
import { installsHashing, withoutHashing } from '../features/components/desired.ts';
import { beginsRollingUpdate, revisionRecord } from './equivalent-pod-revisions.ts';
import { containerMinimum, minimumAnnotation } from './limit-range-minimum.ts';
import type { Membership, PodDefaults } from './operator-settings-types.ts';
import { ownedMetadata } from './owner-references.ts';
import { podTemplate } from './pod-template.ts';
import { withTrackedMetadata } from './secret-and-pvc-common-metadata.ts';
import { withMinimum } from './split-member-resources.ts';

/**
 * Returns the image for the agent: the operator's own, or the one in the live template if the operator's is
 * currently unknown. Returns undefined if neither is available.
 */
export const agentImageFor = (
  ownImage: string | undefined,
  live: StatefulSet | undefined,
): string | undefined => ownImage ?? agentContainerOf(live?.spec?.template.spec)?.image;

/** Leaves classic_hashing out of the template for as long as pods without it keep running. */
function matchingRunningPods(
  template: PodTemplateSpec,
  mysql: Mysql,
  live: Live<StatefulSet> | undefined,
): PodTemplateSpec {
  if (!live || installsHashing(live.spec?.template)) return template;
  const asRunning = withoutHashing(template);
  return beginsRollingUpdate(mysql, asRunning, live) ? template : asRunning;
}

/**
 * Builds the StatefulSet. If no agent image is known, the live pod template is kept, so that members can
 * still be added, stopped and started. Returns undefined if there is no live template either.
 */
export function statefulSet(
  mysql: Mysql,
  membership: Membership,
  live: Live<StatefulSet> | undefined,
  ownImage: string | undefined,
  defaults?: PodDefaults,
  /** The warning that says why the live StatefulSet cannot create a pod, if there is one. */
  refusal?: string,
): Named<StatefulSet> | undefined {
  const { name } = mysql.metadata;
  const agentImage = agentImageFor(ownImage, live);
  const minimum = containerMinimum(mysql.spec, live, refusal);
  const fitted = minimum ? { ...mysql, spec: withMinimum(mysql.spec, minimum) } : mysql;
  const template = agentImage
    ? matchingRunningPods(podTemplate(fitted, agentImage, defaults), mysql, live)
    : live?.spec?.template;
  if (!template) return undefined;
  const revisions = agentImage
    ? JSON.stringify(revisionRecord(mysql, template, live))
    : live?.metadata.annotations?.[ANNOTATION.revisions];
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: ownedMetadata(mysql, statefulSetName(name), {
      // Exclude the StatefulSet from Velero backups. If it were restored before its claims, it would create
      // empty ones.
      labels: NOT_BACKED_UP,
      annotations: {
        ...(revisions && { [ANNOTATION.revisions]: revisions }),
        ...(minimum && { [ANNOTATION.containerMinimum]: minimumAnnotation(minimum) }),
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
      // Always retain the claims. The StatefulSet controller would handle only claims whose pods exist, and
      // deleting the StatefulSet by hand must not delete the data.
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Retain' },
      selector: { matchLabels: selectorLabels(name) },
      template,
      volumeClaimTemplates: [claimTemplate(mysql, live)],
    },
  };
}

/**
 * Builds the volume claim template. It is immutable, so an existing one keeps its size, class and metadata.
 * The claims themselves are updated individually (update-volume-claims.ts).
 */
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
