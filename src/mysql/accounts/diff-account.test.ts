import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGrants, rowsOf } from '../../../test/support/grants.ts';
import { statementFor } from './account-statements.ts';
import { type AccountToCompare, diffAccount, NO_RECORDED_GRANTS } from './diff-account.ts';
import type { Grantee } from './effective-privileges.ts';
import type { AccountState } from './read-live-accounts.ts';

const READ = parseGrants(['SELECT ON shop.*']);
const holding = (...rows: string[]): Grantee => ({ privileges: rowsOf(rows), restrictions: [] });
/** SELECT on all databases, with a partial revoke for shop. */
const RESTRICTED: Grantee = {
  ...holding('SELECT ON *.*'),
  restrictions: [{ Database: 'shop', Privileges: ['SELECT'] }],
};

const live = (changes: Partial<AccountState> = {}): AccountState => ({
  isLocked: false,
  limit: 0,
  plugin: 'caching_sha2_password',
  isPluginLoaded: true,
  hashes: [''],
  needsCertificate: false,
  needsSecondFactor: false,
  shadows: [],
  otherHosts: [],
  ...holding('SELECT ON shop.*'),
  ...changes,
});

/** Returns a user to whom the operator has already granted what the spec declares. */
const declaring = (grant: string): Pick<AccountToCompare, 'wanted' | 'recorded'> => ({
  wanted: { name: 'app', grants: parseGrants([grant]) },
  recorded: { grants: parseGrants([grant]), copied: [] },
});
const LIMITED = { name: 'app', grants: READ, maxConnections: 5 };

/**
 * Each case changes an account that has SELECT on shop as declared. It lists the statements that the operator
 * runs, without the account's name, followed by the causes of the findings.
 */
const CASES: readonly [title: string, changes: Partial<AccountToCompare>, expected: string[]][] = [
  ['an account that is as declared needs nothing', {}, []],
  [
    'a new account gets its limit and its grants',
    { wanted: LIMITED, due: { grants: READ, limit: true }, recorded: NO_RECORDED_GRANTS, live: undefined },
    ['ALTER USER WITH MAX_USER_CONNECTIONS 5', 'GRANT SELECT ON `shop`.* TO'],
  ],
  [
    'grants come before revokes, and the unlock comes last',
    {
      ...declaring('DELETE ON shop.*'),
      wanted: { name: 'app', grants: READ },
      due: { grants: READ, unlock: true },
      live: live({ ...holding('DELETE ON shop.*'), isLocked: true }),
    },
    ['GRANT SELECT ON `shop`.* TO', 'REVOKE DELETE ON `shop`.* FROM', 'ALTER USER ACCOUNT UNLOCK'],
  ],
  [
    'a grant that stored objects need is not revoked',
    { wanted: { name: 'app', grants: [], kept: READ } },
    [],
  ],
  ["an administrator's lock is reported and stays", { live: live({ isLocked: true }) }, ['Locked']],
  ['a changed limit is reported and stays', { wanted: LIMITED, live: live({ limit: 1 }) }, ['LimitChanged']],
  ['a limit that the spec does not declare is not reported', { live: live({ limit: 1 }) }, []],
  ['an expired password is reported', { live: live({ expiry: 'expired' }) }, ['PasswordExpired']],
  [
    'an expiring password is reported',
    { live: live({ expiry: 'soon', expiresAt: '2030-01-01T00:00:00Z' }) },
    ['PasswordExpiring'],
  ],
  [
    'a plugin that ignores the password is reported',
    { live: live({ plugin: 'auth_socket' }) },
    ['Authentication'],
  ],
  ['a plugin that is not loaded is reported', { live: live({ isPluginLoaded: false }) }, ['Authentication']],
  [
    'a required certificate and a second factor are reported',
    { live: live({ needsCertificate: true, needsSecondFactor: true }) },
    ['Authentication', 'Authentication'],
  ],
  [
    'an account that shadows the user differs from one for another host',
    { live: live({ shadows: ["'app'@'10.%'"], otherHosts: ["'app'@'192.168.%'"] }) },
    ['Shadowed', 'OtherHost'],
  ],
  [
    'a grant on a missing table is reported',
    {
      ...declaring('SELECT ON new.t'),
      due: { grants: parseGrants(['SELECT ON new.t']) },
      missingTables: new Set(['new.t']),
    },
    ['TableMissing'],
  ],
  ['a revoked privilege is reported and stays revoked', { live: live(holding()) }, ['Revoked']],
  ['a global grant makes up for a revoked privilege', { live: live(holding('SELECT ON *.*')) }, []],
  ['a global grant with a partial revoke does not', { live: live(RESTRICTED) }, ['Revoked']],
  ['a grant on the database makes up for one on a table', declaring('SELECT ON shop.item'), []],
  [
    'a grant on a table does not make up for one on the database',
    { live: live(holding('SELECT ON shop.item')) },
    ['Revoked'],
  ],
  ['a grant with wildcards makes up for a revoked privilege', { live: live(holding('SELECT ON sh%.*')) }, []],
  [
    'a role makes up for a revoked privilege',
    { live: live(holding()), roles: [holding('SELECT ON shop.*')] },
    [],
  ],
  [
    'a role makes up for a revoked global privilege',
    { ...declaring('PROCESS ON *.*'), roles: [holding('PROCESS ON *.*')] },
    [],
  ],
  [
    "a role's grant with wildcards does not count if a row for exactly that database hides it",
    { live: live(holding('INSERT ON shop.*')), roles: [holding('SELECT ON sh%.*')] },
    ['Revoked'],
  ],
  [
    'a partial revoke of a declared global privilege is reported',
    { ...declaring('SELECT ON *.*'), live: live(RESTRICTED) },
    ['Revoked'],
  ],
  [
    'a role makes up for a partial revoke',
    { ...declaring('SELECT ON *.*'), live: live(RESTRICTED), roles: [holding('SELECT ON shop.*')] },
    [],
  ],
  [
    'a due privilege is granted although a role provides it',
    { due: { grants: READ }, live: live(holding()), roles: [holding('SELECT ON shop.*')] },
    ['GRANT SELECT ON `shop`.* TO'],
  ],
];

const diff = (changes: Partial<AccountToCompare>) =>
  diffAccount(
    { ...declaring('SELECT ON shop.*'), due: { grants: [] }, live: live(), ...changes },
    { isLiteral: false, foldsCase: false },
  );

for (const [title, changes, expected] of CASES)
  test(title, () => {
    const { steps, findings, isSettled } = diff(changes);
    const statements = steps.map((step) => statementFor('app', step).replace(" 'app'@'%'", ''));
    assert.deepEqual([...statements, ...findings.map(({ cause }) => cause)], expected);
    assert.equal(isSettled, steps.length === 0);
  });

test('an account is not settled while its record lists a copy that no longer exists', () => {
  const { steps, isSettled } = diff({
    recorded: { grants: READ, copied: parseGrants(['DELETE ON shop.*']) },
  });
  assert.deepEqual([steps, isSettled], [[], false]);
});

test('the statement that restores a revoked privilege escapes the database name', () => {
  const [finding] = diff(declaring('SELECT ON a_b.*')).findings;
  assert.match(finding?.message ?? '', /run "GRANT SELECT ON `a\\_b`\.\* TO 'app'@'%'"/);
});
