/**
 * Refuses validate_password in spec.components if its policy could reject the passwords that the operator
 * generates, such as those of spec.users.
 */
import type { MysqlSpec } from '../../../api/mysql.ts';
import { optionLines } from '../../../mysql/config/validate-and-render-options.ts';

/** The highest value of each variable that every generated password meets. LOW checks only the length. */
const HIGHEST = { length: 25, mixed_case_count: 1, number_count: 1, special_char_count: 1 };

export function passwordPolicyErrors({ components, config }: MysqlSpec): readonly string[] {
  if (!components?.includes('validate_password')) return [];
  const setting = (name: string) =>
    optionLines(config, [`validate_password.${name}`])
      .at(-1)
      ?.split(' = ')[1];
  const isLow = /^(0|low)$/i.test(setting('policy') ?? '');
  return Object.entries(HIGHEST)
    .filter(([name, highest]) => (name === 'length' || !isLow) && Number(setting(name)) > highest)
    .map(
      ([name, highest]) =>
        `spec.config: validate_password.${name} would reject generated passwords: set it to ${highest} or less`,
    );
}
