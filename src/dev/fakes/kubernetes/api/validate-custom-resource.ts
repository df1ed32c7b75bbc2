/**
 * Validates a custom resource against its schema. Users see the messages, so they match those of Kubernetes.
 */
import { celValidationErrors } from './cel.ts';
import { propertyOf, type Schema } from './crd-defaults-and-pruning.ts';
import { isObject, type Json, type JsonObject, same, typeOf } from './json-helpers.ts';
import { itemKey } from './list-merge-strategies.ts';
import type { FieldError } from './status-error.ts';

/**
 * Returns all validation errors of a value. As in Kubernetes, CEL rules are skipped after a blocking error.
 */
export function validate(schema: Schema, value: Json, before: Json | undefined): FieldError[] {
  const faults = check(schema, value, '');
  if (faults.some(({ reason }) => BLOCKING.has(reason))) return [...faults, UNCHECKED];
  return [...faults, ...celValidationErrors(schema, value, before, '')];
}

/** The types of validation error after which Kubernetes adds a message that it skipped the CEL rules. */
const BLOCKING: ReadonlySet<FieldError['reason']> = new Set([
  'FieldValueRequired',
  'FieldValueNotSupported',
  'FieldValueTypeInvalid',
  'FieldValueTooLong',
  'FieldValueTooMany',
]);
const UNCHECKED: FieldError = {
  field: '<nil>',
  reason: 'FieldValueInvalid',
  message:
    'Invalid value: null: some validation rules were not checked because the object was invalid; correct the existing errors to complete validation',
};

const fault = (field: string, reason: FieldError['reason'], message: string): FieldError => ({
  field: field || '<nil>',
  reason,
  message,
});
const should = (path: string, value: Json, what: string): FieldError =>
  fault(path, 'FieldValueInvalid', `Invalid value: ${shown(value)}: ${path} in body should ${what}`);

function check(schema: Schema, value: Json, path: string): FieldError[] {
  if (value === null && schema.nullable) return [];
  const wrongType = checkType(schema, value, path);
  if (wrongType) return [wrongType];
  return [
    ...checkEnum(schema, value, path),
    ...(typeof value === 'number' ? checkNumber(schema, value, path) : []),
    ...(typeof value === 'string' ? checkText(schema, value, path) : []),
    ...(Array.isArray(value) ? checkList(schema, value, path) : []),
    ...(isObject(value) ? checkObject(schema, value, path) : []),
  ];
}

function checkType(schema: Schema, value: Json, path: string): FieldError | undefined {
  const type = typeOf(value);
  const wanted = schema['x-kubernetes-int-or-string'] ? 'integer,string' : schema.type;
  if (wanted === undefined || wanted.split(',').includes(type)) return undefined;
  if (wanted === 'number' && type === 'integer') return undefined;
  const message = `Invalid value: "${type}": ${path} in body must be of type ${wanted}: "${type}"`;
  return fault(path, 'FieldValueTypeInvalid', message);
}

function checkEnum(schema: Schema, value: Json, path: string): FieldError[] {
  if (!schema.enum || schema.enum.some((one) => same(one, value))) return [];
  const allowed = schema.enum.map(shown).join(', ');
  return [
    fault(path, 'FieldValueNotSupported', `Unsupported value: ${shown(value)}: supported values: ${allowed}`),
  ];
}

function checkNumber({ minimum, maximum }: Schema, value: number, path: string): FieldError[] {
  return [
    ...(minimum !== undefined && value < minimum
      ? [should(path, value, `be greater than or equal to ${minimum}`)]
      : []),
    ...(maximum !== undefined && value > maximum
      ? [should(path, value, `be less than or equal to ${maximum}`)]
      : []),
  ];
}

function checkText(schema: Schema, value: string, path: string): FieldError[] {
  const { minLength = 0, maxLength = Number.POSITIVE_INFINITY, pattern, format } = schema;
  return [
    ...(value.length < minLength ? [should(path, value, `be at least ${minLength} chars long`)] : []),
    ...(value.length > maxLength
      ? [fault(path, 'FieldValueTooLong', `Too long: may not be more than ${maxLength} bytes`)]
      : []),
    ...(pattern !== undefined && !new RegExp(pattern).test(value)
      ? [should(path, value, `match '${pattern}'`)]
      : []),
    ...(format === 'date-time' && Number.isNaN(Date.parse(value))
      ? [should(path, value, 'be of type date-time')]
      : []),
  ];
}

function checkList(schema: Schema, value: readonly Json[], path: string): FieldError[] {
  const { items, minItems = 0, maxItems = Number.POSITIVE_INFINITY } = schema;
  return [
    ...tooMany(value.length, maxItems, path),
    ...(value.length < minItems ? [should(path, [...value], `have at least ${minItems} items`)] : []),
    ...(items ? value.flatMap((item, index) => check(items, item, `${path}[${index}]`)) : []),
    ...duplicates(schema, value, path),
  ];
}

const tooMany = (count: number, most: number, path: string): FieldError[] =>
  count > most
    ? [fault(path, 'FieldValueTooMany', `Too many: ${count}: must have at most ${most} items`)]
    : [];

/**
 * Returns an error for each repeated item in a list of type `set`, and each repeated key in a list of type
 * `map`.
 */
function duplicates(schema: Schema, value: readonly Json[], path: string): FieldError[] {
  const type = schema['x-kubernetes-list-type'] ?? 'atomic';
  if (type === 'atomic') return [];
  const keyOf = (item: Json) =>
    type === 'map' ? itemKey(item, schema['x-kubernetes-list-map-keys'] ?? []) : shown(item);
  const keys = value.map(keyOf);
  return keys.flatMap((key, index) =>
    keys.indexOf(key) < index
      ? [fault(`${path}[${index}]`, 'FieldValueDuplicate', `Duplicate value: ${key}`)]
      : [],
  );
}

function checkObject(schema: Schema, value: JsonObject, path: string): FieldError[] {
  const within = (key: string) => (path ? `${path}.${key}` : key);
  const { required = [], maxProperties = Number.POSITIVE_INFINITY } = schema;
  return [
    ...required
      .filter((key) => value[key] === undefined)
      .map((key) => fault(within(key), 'FieldValueRequired', 'Required value')),
    ...tooMany(Object.keys(value).length, maxProperties, path),
    ...Object.entries(value).flatMap(([key, child]) => {
      // Skip the object's metadata, which `validateMetadata` validates.
      const property = path === '' && key === 'metadata' ? undefined : propertyOf(schema, key);
      return property ? check(property, child, within(key)) : [];
    }),
  ];
}

const shown = (value: Json): string => JSON.stringify(value);
