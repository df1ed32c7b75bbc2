/** The lines of SHOW GRANTS, with names in backticks. They include what the active roles give. */

export interface Grants {
  readonly global: ReadonlySet<string>;
  /** By the schema's name or pattern, as it was granted. */
  readonly bySchema: ReadonlyMap<string, ReadonlySet<string>>;
  /** Partial revokes, by schema. */
  readonly revoked: ReadonlyMap<string, ReadonlySet<string>>;
}

const LINE = /^(GRANT|REVOKE) ([A-Z_, ]+) ON (?:\*|`((?:[^`]|``)+)`)\.\* (?:TO|FROM) /;

export function parseGrants(lines: readonly string[]): Grants {
  const global = new Set<string>();
  const bySchema = new Map<string, Set<string>>();
  const revoked = new Map<string, Set<string>>();
  for (const line of lines) {
    const [, verb, list, quoted] = LINE.exec(line) ?? [];
    if (!list) continue;
    const privileges = list.split(/, ?/);
    if (quoted === undefined) {
      for (const privilege of privileges) global.add(privilege);
      continue;
    }
    const schema = quoted.replaceAll('``', '`');
    const schemas = verb === 'GRANT' ? bySchema : revoked;
    schemas.set(schema, new Set([...(schemas.get(schema) ?? []), ...privileges]));
  }
  return { global, bySchema, revoked };
}

export const includes = (privileges: ReadonlySet<string> | undefined, privilege: string): boolean =>
  privileges !== undefined && (privileges.has(privilege) || privileges.has('ALL PRIVILEGES'));

/** Only a grant that names the schema counts. Of several patterns that match, the server heeds just one. */
export const isGrantedOn = ({ bySchema }: Grants, schema: string, privilege: string): boolean =>
  includes(bySchema.get(schema) ?? bySchema.get(schema.replace(/[\\_%]/g, '\\$&')), privilege);
