/** Fills in those defaults of the built-in kinds that the operator or its users can notice. */
import { at, isObject, type Json, type JsonObject, metadataOf } from './json-helpers.ts';
import { customKinds, type Kind } from './kinds.ts';
import { StatusError } from './status-error.ts';

/**
 * Fills in the defaults of a built-in object in place. Throws BadRequest for an object that a real API server
 * could not decode.
 */
export function builtInDefaults({ kind }: Kind, object: JsonObject, before: JsonObject | undefined): void {
  if (kindHasSpec(kind)) object.spec ??= {};
  const spec = isObject(object.spec) ? object.spec : undefined;
  switch (kind) {
    case 'Secret':
      object.type ??= 'Opaque';
      encodeStringData(object);
      break;
    case 'Service':
      if (spec) {
        spec.type ??= 'ClusterIP';
        spec.sessionAffinity ??= 'None';
        spec.clusterIP ??= at(before, 'spec', 'clusterIP') ?? '10.96.0.1';
      }
      break;
    case 'StatefulSet':
      if (spec) {
        spec.replicas ??= 1;
        spec.podManagementPolicy ??= 'OrderedReady';
        spec.updateStrategy ??= { type: 'RollingUpdate' };
        spec.revisionHistoryLimit ??= 10;
        spec.persistentVolumeClaimRetentionPolicy ??= { whenDeleted: 'Retain', whenScaled: 'Retain' };
        object.status ??= { replicas: 0 };
        syncServiceAccountAlias(at(spec, 'template', 'spec'));
      }
      break;
    case 'Job':
      if (spec) jobDefaults(object, spec, before === undefined);
      object.status ??= {};
      break;
    case 'CronJob':
      if (spec) {
        spec.concurrencyPolicy ??= 'Allow';
        spec.suspend ??= false;
        spec.successfulJobsHistoryLimit ??= 3;
        spec.failedJobsHistoryLimit ??= 1;
        syncServiceAccountAlias(at(spec, 'jobTemplate', 'spec', 'template', 'spec'));
      }
      object.status ??= {};
      break;
    case 'Pod':
      object.status ??= { phase: 'Pending' };
      break;
    case 'PersistentVolumeClaim':
      if (spec) spec.volumeMode ??= 'Filesystem';
      object.status ??= { phase: 'Pending' };
      break;
    case 'Namespace':
      object.status ??= { phase: 'Active' };
      break;
    case 'CustomResourceDefinition':
      object.status = establishedStatus(object);
      break;
  }
}

const kindHasSpec = (kind: string): boolean =>
  [
    'Service',
    'StatefulSet',
    'Deployment',
    'Pod',
    'PersistentVolumeClaim',
    'PodDisruptionBudget',
    'Job',
    'CronJob',
  ].includes(kind);

/** Fills in a Job's defaults. A new Job also gets the selector and labels that identify its pods. */
function jobDefaults(job: JsonObject, spec: JsonObject, isNew: boolean): void {
  if (spec.completions === undefined && spec.parallelism === undefined) spec.completions = 1;
  spec.parallelism ??= 1;
  spec.backoffLimit ??= 6;
  spec.completionMode ??= 'NonIndexed';
  spec.suspend ??= false;
  spec.podReplacementPolicy ??= spec.podFailurePolicy ? 'Failed' : 'TerminatingOrFailed';
  spec.manualSelector ??= false;
  const { template } = spec;
  syncServiceAccountAlias(at(template, 'spec'));
  if (!isObject(template)) return;
  if (isNew && !spec.manualSelector) {
    const { uid = '', name = '' } = metadataOf(job);
    const found = { 'batch.kubernetes.io/controller-uid': uid };
    const named = { 'batch.kubernetes.io/job-name': name, 'controller-uid': uid, 'job-name': name };
    const labels = { ...labelsOf(template), ...found, ...named };
    template.metadata = { ...metadataOf(template), labels };
    spec.selector = { matchLabels: found };
  }
  // As observed on a real API server, a Job without labels inherits those of its pod template.
  if (!at(job, 'metadata', 'labels'))
    job.metadata = { ...metadataOf(job), labels: { ...labelsOf(template) } };
}

const labelsOf = (object: JsonObject): JsonObject => {
  const labels = at(object, 'metadata', 'labels');
  return isObject(labels) ? labels : {};
};

/**
 * Sets both `serviceAccountName` and its deprecated alias `serviceAccount` if either is given, as a real API
 * server does.
 */
function syncServiceAccountAlias(podSpec: Json | undefined): void {
  if (!isObject(podSpec)) return;
  const account = podSpec.serviceAccountName || podSpec.serviceAccount;
  if (account) Object.assign(podSpec, { serviceAccountName: account, serviceAccount: account });
}

/**
 * Moves a Secret's plain `stringData` into `data` as base64. Throws BadRequest if `data` is not valid base64.
 */
function encodeStringData(secret: JsonObject): void {
  const { stringData, data } = secret;
  for (const value of Object.values(isObject(data) ? data : {})) {
    if (typeof value !== 'string' || !BASE64.test(value)) {
      const why = 'Secret in version "v1" cannot be handled as a Secret: illegal base64 data';
      throw new StatusError('BadRequest', why);
    }
  }
  const encoded = Object.entries(isObject(stringData) ? stringData : {}).map(([key, value]) => [
    key,
    Buffer.from(String(value)).toString('base64'),
  ]);
  if (encoded.length > 0) secret.data = { ...(isObject(data) ? data : {}), ...Object.fromEntries(encoded) };
  delete secret.stringData;
}

const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

function establishedStatus(crd: JsonObject): Json {
  const kinds = customKinds(crd);
  if (kinds.length === 0) throw new StatusError('Invalid', 'spec.versions must hold a served version');
  const condition = (type: string, reason: string) => ({
    type,
    status: 'True',
    reason,
    message: '',
    lastTransitionTime: '1970-01-01T00:00:00Z',
  });
  return {
    acceptedNames: at(crd, 'spec', 'names') ?? {},
    conditions: [condition('NamesAccepted', 'NoConflicts'), condition('Established', 'InitialNamesAccepted')],
    storedVersions: kinds.map((kind) => kind.version),
  };
}
