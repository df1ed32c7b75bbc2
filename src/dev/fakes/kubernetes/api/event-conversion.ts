/**
 * Converts Events between core/v1 and events.k8s.io/v1, which have different names for the same fields. All
 * Events are stored as core/v1.
 */
import { at, type JsonObject } from './json-helpers.ts';
import type { Kind } from './kinds.ts';

const isNew = ({ kind, group }: Kind): boolean => kind === 'Event' && group === 'events.k8s.io';

/** Converts an object to its stored form. Only an events.k8s.io Event changes, to core/v1. */
export const toStorageVersion = (kind: Kind, object: JsonObject): JsonObject =>
  isNew(kind) ? toCoreEvent(object) : object;

/** Converts a stored object to the API version of `kind`. Only Events change. */
export const toRequestedVersion = (kind: Kind, object: JsonObject): JsonObject =>
  isNew(kind) ? fromCoreEvent(object) : object;

function toCoreEvent(event: JsonObject): JsonObject {
  const { regarding, note, reportingController, deprecatedFirstTimestamp, deprecatedLastTimestamp, ...rest } =
    event;
  return {
    ...rest,
    apiVersion: 'v1',
    involvedObject: regarding ?? {},
    message: note ?? '',
    reportingComponent: reportingController ?? '',
    source: {},
    firstTimestamp: deprecatedFirstTimestamp ?? null,
    lastTimestamp: deprecatedLastTimestamp ?? null,
  };
}

function fromCoreEvent(event: JsonObject): JsonObject {
  const { involvedObject, message, reportingComponent, source, firstTimestamp, lastTimestamp, ...rest } =
    event;
  return {
    ...rest,
    apiVersion: 'events.k8s.io/v1',
    regarding: involvedObject ?? {},
    note: message ?? '',
    reportingController: reportingComponent || (at(source, 'component') ?? ''),
    deprecatedSource: source ?? {},
    ...(firstTimestamp ? { deprecatedFirstTimestamp: firstTimestamp } : {}),
    ...(lastTimestamp ? { deprecatedLastTimestamp: lastTimestamp } : {}),
  };
}
