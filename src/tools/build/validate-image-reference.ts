/**
 * Validates image references. The rules are those of the OCI distribution specification, and the convention
 * by which clients recognise a registry's host name.
 */

const PART = '[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*';
const REPOSITORY = new RegExp(`^${PART}(?:/${PART})*$`);
const TAG = /^[a-zA-Z0-9_][a-zA-Z0-9._-]{0,127}$/;
const LABEL = '[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?';
const HOST = new RegExp(`^(?:${LABEL}(?:\\.${LABEL})*|\\[[0-9a-fA-F:]+\\])(?::\\d{1,5})?$`);
/** The maximum length of the registry and repository together. Many clients reject longer names. */
const MAX_NAME_LENGTH = 255;

/** Returns why a NAME:TAG reference is invalid, or undefined if it is valid. */
export function referenceProblem(reference: string): string | undefined {
  const [, name = reference, tag] = /^(.*):([^/]*)$/.exec(reference) ?? [];
  if (tag === undefined) return 'it lacks a tag, like :1.2.3';
  return (
    nameProblem(name) ??
    (TAG.test(tag) ? undefined : `${JSON.stringify(tag)} is no tag: it may have only letters, 0-9 and . _ -`)
  );
}

function nameProblem(name: string): string | undefined {
  const [first = '', ...rest] = name.split('/');
  // The first part is a registry only if it has a dot or a port, or is localhost.
  const registry = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost') ? first : undefined;
  if (registry !== undefined && !HOST.test(registry)) return `${registry} is no address of a registry`;
  const repository = registry === undefined ? name : rest.join('/');
  if (!REPOSITORY.test(repository))
    return `${JSON.stringify(repository)} may have only a-z, 0-9 and single separators (. _ -) between them, like team/mysql-operator`;
  return name.length > MAX_NAME_LENGTH ? `it is longer than ${MAX_NAME_LENGTH} characters` : undefined;
}
