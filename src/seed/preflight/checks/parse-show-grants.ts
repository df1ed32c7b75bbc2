/**
 * Parses the output of SHOW GRANTS, which includes the privileges of active roles. Names must be quoted with
 * backticks.
 */

export interface Grants {
  readonly global: ReadonlySet<string>;
  /** The schema-level privileges, by the name or pattern in the grant. */
  readonly bySchema: ReadonlyMap<string, ReadonlySet<string>>;
  /** The partially revoked privileges, by schema. */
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

/**
 * True if the privilege is granted on the schema by its exact name. Wildcard grants are ignored, because the
 * server applies only one of several matching patterns.
 */
export const isGrantedOn = ({ bySchema }: Grants, schema: string, privilege: string): boolean =>
  includes(bySchema.get(schema) ?? bySchema.get(schema.replace(/[\\_%]/g, '\\$&')), privilege);
