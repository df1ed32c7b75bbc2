/**
 * Warnings for a replication source on a managed service such as Amazon RDS: the provider's own databases and
 * accounts are not copied, the source may lack a read-only mode, and heartbeat writes may delay the cutover.
 */
import { shownTable } from '../../../mysql/sql/catalog.ts';
import { type Check, checkIfReadable, findingForNames, warning } from './finding.ts';
import { valueIn } from './input-types.ts';
import { failedRead } from './privileges.ts';
import { canClone } from './version.ts';

export const checkProvider: Check = (facts) => {
  const { source } = facts;
  return checkIfReadable('its provider', source.provider, failedRead(source), (provider) => {
    if (!provider || canClone(facts)) return [];
    return checkIfReadable("its provider's accounts", source.providerAccounts, warning, (users) => {
      const own = [...provider.schemas.map((schema) => `the database ${schema}`), ...users];
      return [warning(`Left out, as they belong to ${provider.name}: ${own.join(', ')}`)];
    });
  });
};

export const checkProviderTables: Check = (facts) =>
  canClone(facts)
    ? []
    : checkIfReadable("its provider's tables", facts.source.providerTables, warning, (tables) =>
        findingForNames(tables.map(shownTable), (list) =>
          warning(`A write to a table that is left out stops replication: ${list}`),
        ),
      );

export const checkReadOnly: Check = ({ source }) =>
  valueIn(source.provider)?.hasReadOnly === false
    ? [
        warning(
          'It cannot be made read-only: for the cutover, stop all its writers, then run kubectl mysql promote NAME --writers-stopped SECONDS',
        ),
      ]
    : [];

/**
 * Warns about heartbeat tables. A heartbeat usually writes as an administrator, so read_only does not stop it
 * at the cutover.
 */
export const checkHeartbeats: Check = ({ source }) =>
  checkIfReadable('heartbeats', source.heartbeats, warning, (tables) => [
    ...findingForNames(tables.filter(({ schema }) => schema !== 'mysql').map(shownTable), (list) =>
      warning(`A heartbeat holds up the promotion: at the cutover, stop whatever writes ${list}`),
    ),
    ...findingForNames(tables.filter(({ schema }) => schema === 'mysql').map(shownTable), (list) =>
      warning(`The heartbeat in ${list} is not replicated, and may go on during the cutover`),
    ),
  ]);
