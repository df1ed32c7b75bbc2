/**
 * Validates objects of the built-in kinds, with only the rules that the operator or its users can notice.
 * docs/reference/embedded-cluster.md lists the limits.
 */
import { quantity } from '../../../../kubernetes/quantity.ts';
import { cronScheduleError } from './cron-schedule.ts';
import { at, isObject, type Json, type JsonObject, same, textAt } from './json-helpers.ts';
import type { Kind } from './kinds.ts';
import { type FieldError, StatusError } from './status-error.ts';

/**
 * Returns the validation errors of a built-in object. Throws BadRequest for an object that a real API server
 * could not decode.
 */
export function builtInValidationErrors(
  kind: Kind,
  object: JsonObject,
  before: JsonObject | undefined,
): FieldError[] {
  switch (kind.kind) {
    case 'StatefulSet':
      return [...required(object, 'spec.selector', 'spec.template'), ...statefulSetChanges(object, before)];
    case 'PersistentVolumeClaim':
      return [...required(object, 'spec.accessModes'), ...claimChanges(object, before)];
    case 'Job':
      return [...restartPolicyFaults(object, 'spec.template'), ...jobChanges(object, before)];
    case 'CronJob':
      return [...scheduleFaults(object), ...restartPolicyFaults(object, 'spec.jobTemplate.spec.template')];
    case 'Service':
      return required(object, 'spec.ports');
    case 'Event':
      return kind.group === 'events.k8s.io' ? eventFaults(object, before) : [];
    default:
      return [];
  }
}

const required = (object: JsonObject, ...fields: readonly string[]): FieldError[] =>
  fields
    .filter((field) => [undefined, ''].includes(at(object, ...field.split('.')) as undefined | ''))
    .map((field) => ({ field, message: 'Required value', reason: 'FieldValueRequired' }));

/** The spec fields of an existing StatefulSet that an update may change (Kubernetes API reference). */
const MUTABLE = [
  'replicas',
  'ordinals',
  'template',
  'updateStrategy',
  'revisionHistoryLimit',
  'persistentVolumeClaimRetentionPolicy',
  'minReadySeconds',
];

function statefulSetChanges(object: JsonObject, before: JsonObject | undefined): FieldError[] {
  const frozen = ({ spec }: JsonObject) =>
    withoutDefaults(
      Object.fromEntries(
        Object.entries(isObject(spec) ? spec : {}).filter(([key]) => !MUTABLE.includes(key)),
      ),
    );
  if (!before || same(frozen(object), frozen(before))) return [];
  const names = MUTABLE.map((one) => `'${one}'`);
  const message = `Forbidden: updates to statefulset spec for fields other than ${names.slice(0, -1).join(', ')} and ${names.at(-1)} are forbidden`;
  return [{ field: 'spec', reason: 'FieldValueForbidden', message }];
}

/**
 * Strips the fields that an API server adds to volume claim templates, so that an unchanged template compares
 * as equal.
 */
const withoutDefaults = (value: Json): Json => {
  if (Array.isArray(value)) return value.map(withoutDefaults);
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([key]) => key !== 'status' && key !== 'volumeMode' && key !== 'creationTimestamp')
      .map(([key, child]) => [key, withoutDefaults(child)]),
  );
};

function claimChanges(object: JsonObject, before: JsonObject | undefined): FieldError[] {
  const size = (of: JsonObject) =>
    quantity(textAt(of, 'spec', 'resources', 'requests', 'storage') ?? '') ?? 0;
  if (!before || size(object) === size(before)) return [];
  if (textAt(before, 'status', 'phase') !== 'Bound') {
    const message =
      'Forbidden: spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims';
    return [{ field: 'spec', reason: 'FieldValueForbidden', message }];
  }
  if (size(object) > size(before)) return [];
  const message = 'Forbidden: field can not be less than status.capacity';
  return [{ field: 'spec.resources.requests.storage', reason: 'FieldValueForbidden', message }];
}

/**
 * Returns an error unless a Job's pod template has the restartPolicy OnFailure or Never, which lets the Job
 * finish.
 */
function restartPolicyFaults(object: JsonObject, template: string): FieldError[] {
  const field = `${template}.spec.restartPolicy`;
  if (['OnFailure', 'Never'].includes(textAt(object, ...field.split('.')) ?? '')) return [];
  const message = 'Required value: valid values: "OnFailure", "Never"';
  return [{ field, message, reason: 'FieldValueRequired' }];
}

function jobChanges(object: JsonObject, before: JsonObject | undefined): FieldError[] {
  if (!before) return [];
  return ['completions', 'selector', 'template', 'completionMode']
    .map((name) => ({ name, value: at(object, 'spec', name) ?? null }))
    .filter(({ name, value }) => !same(value, at(before, 'spec', name) ?? null))
    .map(({ name, value }) => ({
      field: `spec.${name}`,
      reason: 'FieldValueInvalid',
      message: `Invalid value: ${JSON.stringify(value)}: field is immutable`,
    }));
}

function scheduleFaults(cronJob: JsonObject): FieldError[] {
  const schedule = textAt(cronJob, 'spec', 'schedule');
  if (!schedule) return required(cronJob, 'spec.schedule');
  const why = cronScheduleError(schedule);
  if (why === undefined) return [];
  const message = `Invalid value: ${JSON.stringify(schedule)}: ${why}`;
  return [{ field: 'spec.schedule', reason: 'FieldValueInvalid', message }];
}

const MICROSECONDS = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z$/;
const MAX_NOTE_CHARS = 1_024;

/**
 * Validates an events.k8s.io Event as a real API server was observed to: its time needs microseconds, the
 * reporter and reason are required, and an update may change only the series.
 */
function eventFaults(event: JsonObject, before: JsonObject | undefined): FieldError[] {
  const time = textAt(event, 'eventTime') ?? '';
  if (!MICROSECONDS.test(time)) {
    throw new StatusError(
      'BadRequest',
      `Event in version "v1" cannot be handled as a Event: parsing time ${JSON.stringify(time)} as "2006-01-02T15:04:05.000000Z07:00"`,
    );
  }
  const { note = '' } = event;
  const long = String(note).length > MAX_NOTE_CHARS;
  const changed = ['note', 'reason', 'action', 'type', 'regarding', 'eventTime'].filter(
    (field) => before && !same(event[field], before[field]),
  );
  const faulty = (field: string, message: string): FieldError => ({
    field,
    reason: 'FieldValueInvalid',
    message: `Invalid value: ${message}`,
  });
  return [
    ...required(event, 'reportingController', 'reportingInstance', 'action', 'reason'),
    ...(long ? [faulty('note', `can have at most ${MAX_NOTE_CHARS} characters`)] : []),
    ...changed.map((field) => faulty(field, `${JSON.stringify(event[field])}: field is immutable`)),
  ];
}
