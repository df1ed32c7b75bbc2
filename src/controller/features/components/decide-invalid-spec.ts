/** Refuses a list of components that would harm the members, and an upgrade that would lose tables. */
import type { MysqlSpec } from '../../../api/mysql.ts';
import { HASHING_REMEDY, hasBuiltInMd5 } from '../../../mysql/components/classic-hashing.ts';
import { optionLines } from '../../../mysql/config/validate-and-render-options.ts';
import { versionsIn } from '../../../mysql/upgrade-paths.ts';
import type { Facts } from '../../facts/facts.ts';
import { passwordPolicyErrors } from './decide-password-policy.ts';
import { hashingInTables } from './facts.ts';

/** The names that spec.components may not have. The first rule also keeps a name from becoming SQL. */
const REFUSED: readonly (readonly [RegExp, string])[] = [
  [/^$|[^a-z0-9_]|^component_/, 'write the name without file://component_ and .so, as in query_attributes'],
  [/^keyring_/, 'MySQL loads a keyring only from a manifest file, so remove it and use an encrypted volume'],
  [/^group_replication_/, 'the operator manages the group itself, so remove it'],
];

export const componentSpecErrors = (facts: Facts): readonly string[] => [
  ...refusedNames(facts.spec),
  ...variablesWithoutLoose(facts.spec),
  ...disabledPreparedStatements(facts.spec),
  ...passwordPolicyErrors(facts.spec),
  ...refusedUpgrade(facts),
];

const refusedNames = ({ components = [] }: MysqlSpec): readonly string[] =>
  components.flatMap((name) => {
    const [, remedy] = REFUSED.find(([pattern]) => pattern.test(name)) ?? [];
    return remedy ? `spec.components cannot have ${JSON.stringify(name)}: ${remedy}` : [];
  });

const variablesWithoutLoose = ({ components, config = {} }: MysqlSpec): readonly string[] =>
  Object.keys(components ? config : {})
    .filter((key) => key.includes('.') && !/^loose[-_]/i.test(key))
    .map(
      (key) => `spec.config.${key} would stop a member that starts without its component: write loose-${key}`,
    );

/** With spec.components, a member prepares a statement at its start (`set_policy` in accounts.sh). */
const disabledPreparedStatements = ({ components, config }: MysqlSpec): readonly string[] =>
  components && / = 0+$/.test(optionLines(config, ['max_prepared_stmt_count']).at(-1) ?? '')
    ? ['spec.config.max_prepared_stmt_count would stop a member with spec.components: set it to 1 or more']
    : [];

/** Refuses a new image unless its tag shows that it can open the tables, because an upgrade is final. */
function refusedUpgrade(facts: Facts): readonly string[] {
  const { image, spec } = facts;
  if (!image || image === spec.image) return [];
  const uses = hashingInTables(facts);
  const versions = versionsIn(spec.image);
  if (uses.length === 0 || (versions.length > 0 && versions.every(hasBuiltInMd5))) return [];
  const untagged =
    versions.length === 0 ? '. If the new image is older than 9.6, give it a tag that names its version' : '';
  return [
    `spec.image: MySQL 9.6 and later cannot open a table whose definition uses MD5() or SHA1(), as in ${uses.join(', ')}: keep ${image} until you ${HASHING_REMEDY}${untagged}`,
  ];
}
