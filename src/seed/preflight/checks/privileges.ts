/** Checks that the account of spec.follow can read all data and replicate. */

import { excludedSchemasOf } from '../../../mysql/source/cloud-provider-accounts-and-schemas.ts';
import { shownName } from '../../../mysql/sql/quote.ts';
import { type Check, type Finding, findingForNames, obstacle, warning } from './finding.ts';
import { type SourceFacts, valueIn } from './input-types.ts';
import { includes, isGrantedOn } from './parse-show-grants.ts';

const ON_SCHEMAS = ['SELECT', 'SHOW VIEW', 'TRIGGER', 'EVENT', 'LOCK TABLES'];
const PRIVILEGES = [...ON_SCHEMAS, 'REPLICATION SLAVE', 'REPLICATION CLIENT'];
/** The privileges without which the server silently hides objects instead of returning an error. */
const VISIBILITY_PRIVILEGES = ['SELECT', 'TRIGGER', 'EVENT'];
const MAX_PASSWORD_BYTES = 32;

/**
 * True if the privilege is granted on every schema separately, as DigitalOcean documents for its
 * administrator account. SHOW DATABASES is required too, or there could be schemas that the account does not
 * see.
 */
function isGrantedOnEachSchema({ grants, schemas }: SourceFacts, privilege: string): boolean {
  const own = valueIn(schemas);
  if (!own || !ON_SCHEMAS.includes(privilege) || !includes(grants.global, 'SHOW DATABASES')) return false;
  const needed = privilege === 'SELECT' ? [...own, 'mysql', 'performance_schema'] : own;
  return needed.every((schema) => isGrantedOn(grants, schema, privilege));
}

const notGlobal = ({ grants }: SourceFacts): readonly string[] =>
  PRIVILEGES.filter((privilege) => !includes(grants.global, privilege));

const missingPrivileges = (source: SourceFacts): readonly string[] =>
  notGlobal(source).filter((privilege) => !isGrantedOnEachSchema(source, privilege));

/**
 * Returns the function that reports the failed query of an essential check: normally `obstacle`, which stops
 * the copy. If the account lacks SELECT, it returns `warning`, because the missing privilege explains the
 * failure and is already reported as an obstacle.
 */
export const failedRead = (source: SourceFacts): ((text: string) => Finding) =>
  missingPrivileges(source).includes('SELECT') ? warning : obstacle;

export const checkPrivileges: Check = ({ source }) => {
  const missing = missingPrivileges(source);
  if (missing.length === 0)
    return notGlobal(source).length === 0
      ? []
      : [warning(`${source.grantee} has its privileges by database: grant them on each new database too`)];
  const grant = `GRANT ${missing.join(', ')} ON *.* TO ${source.grantee}`;
  const otherwise = valueIn(source.provider)
    ? '. If your administrator may not grant that, ask the provider, or use kubectl mysql import'
    : '';
  return [obstacle(`Privileges are missing, so some checks may be incomplete: ${grant}${otherwise}`)];
};

export const checkRevokes: Check = ({ source, user }) => {
  const excluded = excludedSchemasOf(valueIn(source.provider));
  const schemas = [...source.grants.revoked]
    .filter(([schema]) => !excluded.includes(schema))
    .filter(([, revoked]) => VISIBILITY_PRIVILEGES.some((privilege) => includes(revoked, privilege)))
    .map(([schema]) => shownName(schema));
  return findingForNames(schemas, (list) =>
    obstacle(`${user} may not read all of ${list}: grant what was revoked there`),
  );
};

export const checkPassword: Check = ({ passwordBytes }) =>
  passwordBytes > MAX_PASSWORD_BYTES
    ? [
        obstacle(
          `Replication takes passwords of at most ${MAX_PASSWORD_BYTES} bytes: give the account a shorter one`,
        ),
      ]
    : [];
