/** Parses the label selectors and field selectors of a request's query. */
import { at, type Json, type JsonObject, textAt } from './json-helpers.ts';
import type { Kind } from './kinds.ts';
import { StatusError } from './status-error.ts';

export type Selector = (object: JsonObject) => boolean;

export const everything: Selector = () => true;

/**
 * Parses a label selector such as `a=b,c!=d,e,!f,g in (x,y),h notin (z)`. Throws BadRequest if it is
 * malformed.
 */
export function labelSelector(text: string | undefined): Selector {
  if (!text) return everything;
  const terms = text.split(/,(?![^(]*\))/).map((term) => labelTerm(term.trim()));
  return (object) => {
    const labels = at(object, 'metadata', 'labels');
    return terms.every((term) => term((key) => textAt(labels, key)));
  };
}

type Lookup = (key: string) => string | undefined;

function labelTerm(term: string): (lookup: Lookup) => boolean {
  const set = /^(\S+)\s+(in|notin)\s+\(([^)]*)\)$/.exec(term);
  if (set?.[1] && set[3] !== undefined) {
    const [, key, verb] = set;
    const values = new Set(set[3].split(',').map((value) => value.trim()));
    return (lookup) =>
      values.has(lookup(key) ?? '') === (verb === 'in') && (verb === 'notin' || lookup(key) !== undefined);
  }
  const equality = /^([^=!\s]+)\s*(==|=|!=)\s*(\S*)$/.exec(term);
  if (equality?.[1]) {
    const [, key, verb, value = ''] = equality;
    return (lookup) => (verb === '!=' ? lookup(key) !== value : lookup(key) === value);
  }
  const existence = /^(!?)([^=!\s]+)$/.exec(term);
  if (!existence?.[2])
    throw new StatusError('BadRequest', `unable to parse requirement: ${JSON.stringify(term)}`);
  const [, not, key] = existence;
  return (lookup) => (lookup(key) === undefined) === (not === '!');
}

/**
 * Parses a field selector such as `metadata.name=x,involvedObject.kind!=y`. Throws BadRequest if it is
 * malformed or uses a field that the kind does not support.
 */
export function fieldSelector(kind: Kind, text: string | undefined): Selector {
  if (!text) return everything;
  const terms = text.split(',').map((term) => {
    const match = /^([^=!]+)(==|=|!=)(.*)$/.exec(term.trim());
    if (!match?.[1])
      throw new StatusError('BadRequest', `unable to parse field selector: ${JSON.stringify(term)}`);
    const [, field, verb, wanted = ''] = match;
    if (!isSelectable(kind, field))
      throw new StatusError('BadRequest', `field label not supported: ${field}`);
    return (object: JsonObject) => (shown(at(object, ...field.split('.'))) === wanted) === (verb !== '!=');
  });
  return (object) => terms.every((term) => term(object));
}

/** The fields that each kind supports in a field selector, besides its name and namespace. */
const SELECTABLE: Readonly<Record<string, RegExp>> = {
  Pod: /^(spec\.(nodeName|restartPolicy|schedulerName|serviceAccountName)|status\.(phase|podIP))$/,
  Event: /^((involvedObject|regarding)\.\w+|reason|reportingComponent|reportingController|source|type)$/,
  Secret: /^type$/,
  Namespace: /^status\.phase$/,
  Job: /^status\.successful$/,
};

const isSelectable = (kind: Kind, field: string): boolean =>
  /^metadata\.(name|namespace)$/.test(field) || (SELECTABLE[kind.kind]?.test(field) ?? false);

const shown = (value: Json | undefined): string =>
  value === undefined || value === null ? '' : String(value);
