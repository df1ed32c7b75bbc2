/** Which references of images registries take: by the distribution spec of the OCI, and as all clients read the name of a registry. */

const PART = '[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*';
const REPOSITORY = new RegExp(`^${PART}(?:/${PART})*$`);
const TAG = /^[a-zA-Z0-9_][a-zA-Z0-9._-]{0,127}$/;
const LABEL = '[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?';
const HOST = new RegExp(`^(?:${LABEL}(?:\\.${LABEL})*|\\[[0-9a-fA-F:]+\\])(?::\\d{1,5})?$`);
/** Of the registry and the repository together: many clients take no more. */
const MOST_CHARACTERS = 255;

/** What is wrong with NAME:TAG; undefined: nothing. */
export function referenceTrouble(reference: string): string | undefined {
  const [, name = reference, tag] = /^(.*):([^/]*)$/.exec(reference) ?? [];
  if (tag === undefined) return 'it lacks a tag, like :1.2.3';
  return (
    nameTrouble(name) ??
    (TAG.test(tag) ? undefined : `${JSON.stringify(tag)} is no tag: it may have only letters, 0-9 and . _ -`)
  );
}

function nameTrouble(name: string): string | undefined {
  const [first = '', ...rest] = name.split('/');
  // without a dot or a port, the first part belongs to the repository
  const registry = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost') ? first : undefined;
  if (registry !== undefined && !HOST.test(registry)) return `${registry} is no address of a registry`;
  const repository = registry === undefined ? name : rest.join('/');
  if (!REPOSITORY.test(repository))
    return `${JSON.stringify(repository)} may have only a-z, 0-9 and single separators (. _ -) between them, like team/mysql-operator`;
  return name.length > MOST_CHARACTERS ? `it is longer than ${MOST_CHARACTERS} characters` : undefined;
}
