/** Checks that the source's accounts will be able to log in on the follower. */
import { knowsNativePassword } from '../../../mysql/source/version-compatibility.ts';
import { type Check, checkIfReadable, type Finding, findingForNames, obstacle, warning } from './finding.ts';
import type { OwnServer } from './input-types.ts';
import { failedRead } from './privileges.ts';

function nativePasswords(accounts: readonly string[], own: OwnServer): readonly Finding[] {
  if (own.hasNativePassword) return [];
  const otherwise = knowsNativePassword(own.version)
    ? ', or set mysql_native_password: true in spec.config'
    : '';
  return findingForNames(accounts, (list) =>
    obstacle(
      `These accounts use mysql_native_password and could not log in here: ${list}: change them to caching_sha2_password${otherwise}`,
    ),
  );
}

export const checkAccounts: Check = ({ source, own }) =>
  checkIfReadable('its accounts', source.nativeAccounts, failedRead(source), (accounts) =>
    nativePasswords(accounts, own),
  );

export const checkLogins: Check = ({ source }) =>
  checkIfReadable('its logins', source.shutOut, warning, (differences) =>
    [...Map.groupBy(differences, ({ detail }) => detail)].flatMap(([detail, accounts]) =>
      findingForNames(
        accounts.map(({ name }) => name),
        (list) => warning(`For ${list}, ${detail}`),
      ),
    ),
  );
