/**
 * Normalizes the cluster's final state, so that two runs of the same workload compare equal. It omits values
 * that vary between runs (uids, versions, times, passwords, addresses, GTIDs), and which member is the
 * primary, because elections are random on purpose.
 */

import { ANNOTATION, LABEL } from '../../../src/api/object-names-labels-and-ports.ts';
import {
  at,
  isObject,
  type Json,
  type JsonObject,
  objectsAt,
  textAt,
} from '../../../src/dev/fakes/kubernetes/index.ts';
import type { World } from './world.ts';

/** The normalized objects at the end of a run, keyed by `Kind namespace/name`. */
export type EndState = Readonly<Record<string, Json>>;

/**
 * The Kubernetes kinds that are left out when the final states of two runs are compared. Events depend on a
 * run's history, and Namespaces and CRDs exist before any scenario starts.
 */
const LEFT_OUT: ReadonlySet<string> = new Set(['Event', 'Namespace', 'CustomResourceDefinition']);
/** The fields that are not compared, because their values depend on the history of a run. */
const COUNTERS: ReadonlySet<string> = new Set([
  'uid',
  'resourceVersion',
  'observedVersions',
  'resync',
  'creationTimestamp',
  'generation',
  'lastTransitionTime',
  'since',
  'startTime',
  'startedAt',
  'operatorStartedAt',
  'containerID',
  'podIP',
  'podIPs',
  'currentRevision',
  'currentReplicas',
  'executed',
  'at',
  'volumes',
  'rebuilds',
  'used',
  'mysql.example.com/used-requests',
  'mysql.example.com/applied',
  'mysql.example.com/archived',
  'mysql.example.com/generation',
  'mysql.example.com/restored',
  'mysql.example.com/routed-by',
  'completionTime',
  'lastProbeTime',
  'lastSuccessfulTime',
  'failed',
  'restartCount',
  'lastState',
  'usedPercent',
  'binlogPercent',
  'finishedAt',
  'controller-uid',
  'batch.kubernetes.io/controller-uid',
]);

export function endState({ cluster }: World): EndState {
  const objects = [...cluster.api.store.all()]
    .map(({ object }) => object)
    // Leave the pods of Jobs out of the comparison, because an injected fault may delete them. Their PVCs
    // stay in it, to detect a leaked volume.
    .filter((object) => !LEFT_OUT.has(String(object.kind)) && !(object.kind === 'Pod' && isOfJob(object)));
  const primaries = new Map(
    objects
      .filter(({ kind }) => kind === 'Mysql')
      .map((mysql) => [
        `${textAt(mysql, 'metadata', 'namespace')}/${textAt(mysql, 'metadata', 'name')}`,
        textAt(mysql, 'status', 'primary'),
      ]),
  );
  const uids = new Set(objects.map((object) => textAt(object, 'metadata', 'uid')));
  return Object.fromEntries(
    objects
      .map((object) => {
        const { kind, metadata } = object;
        const space = textAt(metadata, 'namespace');
        const name = textAt(metadata, 'name');
        const owner = kind === 'Mysql' ? name : textAt(metadata, 'labels', LABEL.cluster);
        if (isOfJob(object)) return [`${kind} of a Job`, 'there'] as const;
        if (kind === 'Job') return [`${kind} ${space}/${timeless(name ?? '')}`, 'there'] as const;
        const primary = primaries.get(`${space}/${owner}`);
        return [`${kind} ${space}/${name}`, masked(object, { primary, uids, object })] as const;
      })
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );
}

/**
 * Replaces the generated suffix in the name of a backup Job that the operator started outside the schedule.
 * The suffix depends on when binlog archiving began, and so differs between runs.
 */
export const timeless = (name: string): string => name.replace(/-backup-[0-9a-z]{6}$/, '-backup-<cause>');

/** Returns whether the object is a Job's pod, or the PVC of such a pod. */
export const isOfJob = (object: JsonObject): boolean =>
  objectsAt(object, 'metadata', 'ownerReferences').some(
    ({ kind }) => kind === 'Job' || (kind === 'Pod' && object.kind === 'PersistentVolumeClaim'),
  );

interface Context {
  /** The primary of the Mysql to which the object belongs. */
  readonly primary: string | undefined;
  readonly uids: ReadonlySet<string | undefined>;
  readonly object: JsonObject;
}

function masked(object: JsonObject, context: Context): Json {
  const { kind } = object;
  if (kind === 'Secret') return mask({ ...object, data: presence(object.data) }, context);
  if (kind === 'Pod') return mask(withoutRoles(object, context), context);
  if (kind === 'Mysql') return mask(withoutElection(object, context), context);
  return mask(object, context);
}

function mask(value: Json, context: Context, key = ''): Json {
  if (Array.isArray(value)) return value.map((item) => mask(item, context, key));
  if (isObject(value)) {
    const owner = key === 'ownerReferences' ? { alive: context.uids.has(textAt(value, 'uid')) } : {};
    return {
      ...owner,
      ...Object.fromEntries(
        Object.entries(value)
          .filter(([name]) => !COUNTERS.has(name))
          // A real API server omits publishNotReadyAddresses when it is false.
          .filter(([name, item]) => name !== 'publishNotReadyAddresses' || item)
          .map(([name, item]) => [name, mask(item, context, name)]),
      ),
    };
  }
  // In the revisions annotation, ignore the list `alike` (earlier pod revisions that differ only in
  // spec.config), because it differs between runs that end with the same spec.
  if (key === ANNOTATION.revisions) return { ...JSON.parse(String(value)), alike: [] };
  if (key === ANNOTATION.sleep) return mask(JSON.parse(String(value)), context);
  if (key === 'observedGeneration')
    return value === at(context.object, 'metadata', 'generation') ? 'current' : 'old';
  if (typeof value === 'string' && key === 'message') {
    const timeless = value.replaceAll(/\d{4}-\d\d-\d\dT[\d:]+Z/g, '<time>');
    return context.primary ? timeless.replaceAll(context.primary, '<primary>') : timeless;
  }
  return value;
}

const presence = (data: Json | undefined): JsonObject =>
  Object.fromEntries(Object.entries(isObject(data) ? data : {}).map(([key, value]) => [key, value !== '']));

/**
 * Replaces a pod's role labels with a note on whether they agree with status.primary. Two runs that elected
 * different primaries then compare equal.
 */
function withoutRoles(pod: JsonObject, { primary }: Context): JsonObject {
  const {
    [LABEL.role]: role,
    [LABEL.reads]: reads,
    ...labels
  } = (at(pod, 'metadata', 'labels') ?? {}) as JsonObject;
  const isPrimary = textAt(pod, 'metadata', 'name') === primary;
  const asItShould = (role === 'primary') === isPrimary;
  const alone = isPrimary && reads === 'true' ? 'primary alone' : undefined;
  const reported =
    role === undefined ? 'none' : asItShould ? (alone ?? 'as the status says') : `wrong: ${role}`;
  return { ...pod, metadata: { ...(pod.metadata as JsonObject), labels: { ...labels, role: reported } } };
}

function withoutElection(mysql: JsonObject, { primary }: Context): JsonObject {
  const status = (mysql.status ?? {}) as JsonObject;
  const members = Array.isArray(status.members) ? status.members : [];
  const request = at(mysql, 'spec', 'primary');
  const requested = request === undefined || primary === `${textAt(mysql, 'metadata', 'name')}-${request}`;
  return {
    ...mysql,
    status: {
      ...status,
      ...('primary' in status ? { primary: requested ? 'some member' : 'not the one of spec.primary' } : {}),
      ...('lastPrimary' in status ? { lastPrimary: 'some member' } : {}),
      ...('bootstrap' in status ? { bootstrap: 'recorded' } : {}),
      ...('backup' in status ? { backup: presence(status.backup) } : {}),
      // Of each divergence, compare only the cause and the outcome. Its times and members depend on the run.
      ...('rowComparison' in status && {
        rowComparison: objectsAt(status, 'rowComparison', 'divergences').map(
          ({ causes, repairedAt, repeats }) => JSON.stringify([causes, repairedAt !== undefined, repeats]),
        ),
      }),
      // Turn status.routing into a string, so that `mask` does not replace the member name in its message
      // with `<primary>`. The message names that member whether or not it is the primary.
      ...('routing' in status ? { routing: JSON.stringify(status.routing) } : {}),
      members: members.map((member) => {
        if (!isObject(member)) return member;
        const { role, ...rest } = member;
        const asItShould =
          (role === 'PRIMARY') === (member.name === primary) ? 'as the status says' : `wrong: ${role}`;
        return { ...rest, role: role === undefined ? 'none' : asItShould };
      }),
    },
  };
}

/** Lists all differences between two JSON values, each as `path: expected → found`. */
export function differences(expected: Json | undefined, found: Json | undefined, path = ''): string[] {
  if (isObject(expected) && isObject(found)) {
    return [...new Set([...Object.keys(expected), ...Object.keys(found)])].flatMap((key) =>
      differences(expected[key], found[key], path ? `${path}.${key}` : key),
    );
  }
  if (Array.isArray(expected) && Array.isArray(found)) {
    const length = Math.max(expected.length, found.length);
    return Array.from({ length }).flatMap((_, index) =>
      differences(expected[index], found[index], `${path}[${index}]`),
    );
  }
  return JSON.stringify(expected) === JSON.stringify(found)
    ? []
    : [`${path}: ${short(expected)} → ${short(found)}`];
}

const short = (value: Json | undefined): string => {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > 120 ? `${text.slice(0, 117)}…` : text;
};
