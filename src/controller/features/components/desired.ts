/** The environment variables from which src/mysql/scripts/lib/components.sh installs components. */
import type { EnvVar, PodTemplateSpec } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../../api/mysql.ts';
import { CLASSIC_HASHING } from '../../../mysql/components/classic-hashing.ts';

const HASHING = 'MYSQL_CLASSIC_HASHING';

/** The value always names the default component, so that an empty list differs from an unset field. */
const listEnv = (components: readonly string[] | undefined): EnvVar[] =>
  components ? [{ name: 'MYSQL_COMPONENTS', value: [...components, CLASSIC_HASHING].join(' ') }] : [];

export const memberComponentsEnv = ({ components }: MysqlSpec): EnvVar[] => [
  { name: HASHING, value: 'on' },
  ...listEnv(components),
];

/**
 * A Job's server does not install validate_password. No data depends on it, and without a restart it would
 * enforce its default policy instead of that in spec.config.
 */
export const jobComponentsEnv = ({ components }: MysqlSpec): EnvVar[] =>
  listEnv(components?.filter((name) => name !== 'validate_password'));

export const installsHashing = (template: PodTemplateSpec | undefined): boolean =>
  template?.spec?.containers[0]?.env?.some(({ name, value }) => name === HASHING && value === 'on') ?? false;

/**
 * Returns the template with classic_hashing turned off. A primary that alone has MD5() would accept a view
 * that stops the appliers of the other members.
 *
 * Legacy (pods of 7254da1): These pods lack classic_hashing, so new pods beside them install it only from the
 * next rolling update on, which replaces the primary last.
 */
export function withoutHashing(template: PodTemplateSpec): PodTemplateSpec {
  const copy = structuredClone(template);
  for (const variable of copy.spec?.containers.flatMap(({ env = [] }) => env) ?? [])
    if (variable.name === HASHING) variable.value = 'off';
  return copy;
}
