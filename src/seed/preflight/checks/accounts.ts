/** Whether the source's accounts can log in here as they do there. */
import { knowsNativePassword } from '../../../mysql/source/versions.ts';
import type { Account, OwnServer } from '../facts.ts';
import { type Check, type Finding, judge, naming, note, obstacle } from '../finding.ts';
import { failedRead } from './privileges.ts';

const namesOf = (accounts: readonly Account[], test: (account: Account) => boolean): readonly string[] =>
  accounts.filter(test).map(({ user, host }) => `${user}@${host}`);

function nativePasswords(accounts: readonly Account[], own: OwnServer): readonly Finding[] {
  if (own.hasNativePassword) return [];
  const otherwise = knowsNativePassword(own.version)
    ? ', or set mysql_native_password: true in spec.config'
    : '';
  return naming(
    namesOf(accounts, (account) => account.hasNativePassword),
    (list) =>
      obstacle(
        `These accounts use mysql_native_password and could not log in here: ${list}: change them to caching_sha2_password${otherwise}`,
      ),
  );
}

const secondPasswords = (accounts: readonly Account[]): readonly Finding[] =>
  naming(
    namesOf(accounts, (account) => account.hasSecondPassword),
    (list) =>
      note(
        `These accounts have a second password: ${list}: move their clients to the newer one, and DISCARD OLD PASSWORD`,
      ),
  );

export const checkAccounts: Check = ({ source, own }) =>
  judge('its accounts', source.accounts, failedRead(source), (accounts) => [
    ...nativePasswords(accounts, own),
    ...secondPasswords(accounts),
  ]);

export const checkLogins: Check = ({ source }) =>
  judge('its logins', source.shutOut, note, (differences) =>
    [...Map.groupBy(differences, ({ detail }) => detail)].flatMap(([detail, accounts]) =>
      naming(
        accounts.map(({ name }) => name),
        (list) => note(`For ${list}, ${detail}`),
      ),
    ),
  );
