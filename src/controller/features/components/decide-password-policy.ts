/**
 * Refuses validate_password in spec.components if its policy rejects the operator's passwords. Each start
 * sets them, so a new member would have no account with which it could be joined to the group.
 */
import { secretName } from '../../../api/object-names-labels-and-ports.ts';
import { type Config, optionLines } from '../../../mysql/config/validate-and-render-options.ts';
import type { Facts } from '../../facts/facts.ts';

/** A password with the length of a generated one, and as few characters of each class as that may have. */
const WEAKEST_GENERATED = 'A1-'.padEnd(25, 'a');

/** The policy's variables, with their defaults and the characters that they count. LOW has only the first. */
const RULES = [
  { variable: 'length', least: 8, counts: [/./gsu] },
  { variable: 'mixed_case_count', least: 1, counts: [/[a-z]/g, /[A-Z]/g] },
  { variable: 'number_count', least: 1, counts: [/\d/g] },
  { variable: 'special_char_count', least: 1, counts: [/[^a-z\d]/gi] },
];

/** Returns the first variable of the policy that rejects the password. */
function rejectedBy(config: Config, password: string): string | undefined {
  const setting = (name: string) =>
    optionLines(config, [`validate_password.${name}`])
      .at(-1)
      ?.split(' = ')[1];
  const rules = /^(0|low)$/i.test(setting('policy') ?? '') ? RULES.slice(0, 1) : RULES;
  return rules.find(({ variable, least, counts }) =>
    counts.some((kind) => (password.match(kind)?.length ?? 0) < Number(setting(variable) ?? least)),
  )?.variable;
}

export function passwordPolicyErrors({ name, spec, observed: { access } }: Facts): readonly string[] {
  if (!spec.components?.includes('validate_password')) return [];
  const tooStrict = rejectedBy(spec.config, WEAKEST_GENERATED);
  if (tooStrict)
    return [
      `spec.config: validate_password.${tooStrict} would reject generated passwords, which have ${WEAKEST_GENERATED.length} characters and may have only one of each class: lower it`,
    ];
  return (['operator', 'replication'] as const)
    .filter((account) => access && rejectedBy(spec.config, access[account].password))
    .map(
      (account) =>
        `spec.components: validate_password would reject ${account}-password of the Secret ${secretName(name)}: change that password, or set loose-validate_password.policy: LOW in spec.config`,
    );
}
