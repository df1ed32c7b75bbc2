/**
 * Evaluates the CEL rules of a CRD's schema (`x-kubernetes-validations`), including the Kubernetes
 * extensions that our CRDs use.
 */
import {
  type CelInput,
  CelScalar,
  celEnv,
  celFunc,
  celMethod,
  isCelError,
  isCelMap,
  parse,
  plan,
} from '@bufbuild/cel';
import { strings } from '@bufbuild/cel/ext';
import { quantity } from '../../../../kubernetes/quantity.ts';
import { propertyOf, type Rule, type Schema } from './crd-defaults-and-pruning.ts';
import { isObject, type Json, typeOf } from './json-helpers.ts';
import type { FieldError } from './status-error.ts';

/**
 * The CEL environment with those extensions. A double is enough to represent a quantity, because rules only
 * compare quantities. An optional is represented by its value, or by null if it has none.
 */
const env = celEnv({
  funcs: [
    celFunc('quantity', [CelScalar.STRING], CelScalar.DOUBLE, (text) => {
      const value = quantity(text);
      if (value === undefined) throw new Error(`${JSON.stringify(text)} is not a valid quantity`);
      return value;
    }),
    celFunc('isQuantity', [CelScalar.STRING], CelScalar.BOOL, (text) => quantity(text) !== undefined),
    celMethod('compareTo', CelScalar.DOUBLE, [CelScalar.DOUBLE], CelScalar.INT, function (other) {
      return this < other ? -1n : this > other ? 1n : 0n;
    }),
    ...strings,
    celMethod('find', CelScalar.STRING, [CelScalar.STRING], CelScalar.STRING, function (pattern) {
      return new RegExp(pattern).exec(this)?.[0] ?? '';
    }),
    celMethod('optionalAt', CelScalar.DYN, [CelScalar.STRING], CelScalar.DYN, function (key) {
      return isCelMap(this) ? (this.get(key) ?? null) : null;
    }),
    celMethod('orValue', CelScalar.DYN, [CelScalar.DYN], CelScalar.DYN, function (fallback) {
      return this ?? fallback;
    }),
  ],
});

/** Rewrites `a.?b` and `a[?b]` outside of strings into calls, because the parser lacks that syntax. */
const withoutOptionalSyntax = (rule: string): string =>
  rule.replace(/'[^']*'|\.\?(\w+)|\[\?([^\]]+)\]/g, (text, field?: string, key?: string) =>
    field || key ? `.optionalAt(${key ?? `'${field}'`})` : text,
  );

type Program = (variables: Record<string, CelInput>) => unknown;
/** A cache of compiled CEL rules by their text, since the same few rules run on many objects. */
const programs = new Map<string, Program>();

function compiled(rule: string): Program {
  const known = programs.get(rule);
  if (known) return known;
  const program = plan(env, parse(withoutOptionalSyntax(rule))) as Program;
  programs.set(rule, program);
  return program;
}

/**
 * The last input that passed each schema's rules. Most writes leave the spec unchanged, so they can skip the
 * evaluation.
 */
const lastValid = new WeakMap<Schema, string>();

export function celValidationErrors(
  schema: Schema,
  value: Json,
  before: Json | undefined,
  path: string,
): FieldError[] {
  if (!schema['x-kubernetes-validations']) return childFaults(schema, value, before, path);
  const input = JSON.stringify({ value, before });
  if (lastValid.get(schema) === input) return [];
  const faults = ruleFaults(schema, value, before, path);
  if (faults.length === 0) lastValid.set(schema, input);
  return faults;
}

/**
 * Evaluates the CEL rules of a value and its children. As in Kubernetes, a rule that mentions oldSelf runs
 * only if there is an old value, unless it sets optionalOldSelf.
 */
function ruleFaults(schema: Schema, value: Json, before: Json | undefined, path: string): FieldError[] {
  const { 'x-kubernetes-validations': rules = [] } = schema;
  const self = toCel(value);
  const oldSelf = toCel(before ?? null);
  const own = rules.flatMap((rule): FieldError[] => {
    const transition = /\boldSelf\b/.test(rule.rule);
    if (transition && before === undefined && !rule.optionalOldSelf) return [];
    const variables = { self, oldSelf };
    const result = compiled(rule.rule)(variables);
    if (result === true) return [];
    const why = isCelError(result) ? `rule evaluation error: ${result.message}` : messageOf(rule, variables);
    const { reason = 'FieldValueInvalid' } = rule;
    const message =
      reason === 'FieldValueForbidden' ? `Forbidden: ${why}` : `Invalid value: "${typeOf(value)}": ${why}`;
    return [{ field: path || '<nil>', reason, message }];
  });
  return [...own, ...childFaults(schema, value, before, path)];
}

function messageOf({ rule, message, messageExpression }: Rule, variables: Record<string, CelInput>): string {
  const said = messageExpression === undefined ? undefined : compiled(messageExpression)(variables);
  // As in Kubernetes, fall back to the plain message if messageExpression fails.
  return typeof said === 'string' ? said : (message ?? `failed rule: ${rule}`);
}

function childFaults(schema: Schema, value: Json, before: Json | undefined, path: string): FieldError[] {
  const { items, properties } = schema;
  if (Array.isArray(value) && items) {
    return value.flatMap((item, index) => celValidationErrors(items, item, undefined, `${path}[${index}]`));
  }
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([key, child]) => {
    const property = propertyOf(schema, key);
    if (!property) return [];
    const within = properties?.[key] ? (path ? `${path}.${key}` : key) : `${path}[${key}]`;
    return celValidationErrors(property, child, isObject(before) ? before[key] : undefined, within);
  });
}

/**
 * Escapes the field name `namespace`, which is a reserved word in CEL. Kubernetes 1.29 accepts only the
 * escaped form.
 */
const escaped = (key: string): string => (key === 'namespace' ? '__namespace__' : key);

function toCel(value: Json): CelInput {
  if (typeof value === 'number') return Number.isInteger(value) ? BigInt(value) : value;
  if (Array.isArray(value)) return value.map(toCel);
  if (isObject(value))
    return new Map(Object.entries(value).map(([key, child]) => [escaped(key), toCel(child)]));
  return value;
}
