/**
 * Applies the defaults of a CRD's structural schema, and prunes unknown fields. Defaulting, pruning and
 * validation (validate-custom-resource.ts) depend on each other, so they are written by hand. Only the CEL
 * rules are evaluated by a library (cel.ts).
 */
import { copy, isObject, type Json } from './json-helpers.ts';

/** One CEL rule in `x-kubernetes-validations`. */
export interface Rule {
  readonly rule: string;
  readonly message?: string;
  readonly messageExpression?: string;
  readonly optionalOldSelf?: boolean;
  readonly reason?: 'FieldValueInvalid' | 'FieldValueForbidden';
}

/** The subset of OpenAPI v3 that structural schemas may use. */
export interface Schema {
  readonly type?: string;
  readonly format?: string;
  readonly description?: string;
  readonly default?: Json;
  readonly nullable?: boolean;
  readonly enum?: readonly Json[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly pattern?: string;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly maxProperties?: number;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly 'x-kubernetes-int-or-string'?: boolean;
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
  readonly 'x-kubernetes-list-type'?: 'atomic' | 'set' | 'map';
  readonly 'x-kubernetes-list-map-keys'?: readonly string[];
  readonly 'x-kubernetes-map-type'?: 'atomic' | 'granular';
  readonly 'x-kubernetes-validations'?: readonly Rule[];
}

/**
 * Fills in a schema's defaults in place. Parents come before children, so that a defaulted object also gets
 * the defaults of its fields. A null in a field that is not nullable counts as absent.
 */
export function applyDefaults(schema: Schema, value: Json): void {
  if (isObject(value)) {
    for (const [key, child] of Object.entries(value)) {
      const property = propertyOf(schema, key);
      if (property && child === null && !property.nullable) delete value[key];
    }
    for (const [key, property] of Object.entries(schema.properties ?? {})) {
      if (value[key] === undefined && property.default !== undefined) value[key] = copy(property.default);
    }
    for (const [key, child] of Object.entries(value)) {
      const property = propertyOf(schema, key);
      if (property) applyDefaults(property, child);
    }
  } else if (Array.isArray(value) && schema.items) {
    for (const item of value) applyDefaults(schema.items, item);
  }
}

/**
 * Removes the fields that the schema does not declare, in place, and returns their paths. It skips the
 * object's metadata, which `pruneMetadata` handles.
 */
export function prune(schema: Schema, value: Json, path = ''): string[] {
  if (Array.isArray(value)) {
    const { items } = schema;
    return items ? value.flatMap((item, index) => prune(items, item, `${path}[${index}]`)) : [];
  }
  if (!isObject(value)) return [];
  return Object.keys(value).flatMap((key) => {
    const here = path ? `${path}.${key}` : key;
    if (path === '' && (key === 'metadata' || key === 'apiVersion' || key === 'kind')) return [];
    const property = propertyOf(schema, key);
    const child = value[key];
    if (property && child !== undefined) return prune(property, child, here);
    if (property || schema['x-kubernetes-preserve-unknown-fields'] || schema.additionalProperties === true)
      return [];
    delete value[key];
    return [here];
  });
}

/** The schema of one field of an object. */
export const propertyOf = (schema: Schema, key: string): Schema | undefined =>
  schema.properties?.[key] ??
  (typeof schema.additionalProperties === 'object' ? schema.additionalProperties : undefined);
