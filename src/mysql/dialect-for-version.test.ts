import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { compareVersions, dialectFor, mayBeMadePrimary } from './dialect-for-version.ts';
import type { Dialect } from './dialects/dialect.ts';

/**
 * The MySQL versions to test. For each version-dependent feature that the agent uses, `SINCE` names the
 * oldest of these versions that has it.
 */
const SOME_VERSIONS =
  '5.7.44 8.0.13 8.0.14 8.0.15 8.0.16 8.0.25 8.0.26 8.0.29 8.0.30 8.4.3 9.7.3 9.7.4'.split(' ');
const SINCE: Partial<Record<keyof Dialect, string>> = {
  ownRole: '5.7.44',
  hasOwnRetention: '5.7.44',
  countsErrors: '8.0.13',
  hasBackupLock: '8.0.13',
  hasDataDictionary: '8.0.13',
  hasConsistentReads: '8.0.14',
  showPair: '8.0.16',
  validatesOptions: '8.0.16',
  resumesScheduler: '8.0.26',
  showGeneratedKeys: '8.0.30',
  halted: '8.4.3',
  countsRefusedLogins: '9.7.3',
  followsInParallel: '9.7.4',
};

/** Returns a version's dialect with its statements spelled out as the server receives them. */
const spoken = (version: string) => {
  const { recoveryAccount, setPrimary, startError, peers, view, ...rest } = dialectFor(version);
  return {
    ...Object.fromEntries(Object.entries(rest).filter(([name]) => !(name in SINCE))),
    recoveryAccount: recoveryAccount("'u'", "'p'"),
    setPrimary: setPrimary?.("'uuid'"),
    startError: startError?.(7),
    roleFrom: /MEMBER_ROLE/.test(peers) ? 'column' : 'status variable',
    view,
  };
};

const VIEW =
  'SELECT VIEW_ID AS view FROM performance_schema.replication_group_member_stats WHERE MEMBER_ID = @@server_uuid';
const CLONE =
  "SELECT s.STATE AS state, s.PID AS pid, p.STATE AS dropping, @@global.gtid_executed = '' AS bare," +
  ' UNIX_TIMESTAMP(s.END_TIME) AS ended, UNIX_TIMESTAMP() AS now, s.ERROR_MESSAGE AS message FROM performance_schema.clone_status s' +
  " LEFT JOIN performance_schema.clone_progress p ON p.STAGE = 'DROP DATA'";
const SOURCE =
  "CHANGE REPLICATION SOURCE TO SOURCE_USER = 'u', SOURCE_PASSWORD = 'p' FOR CHANNEL 'group_replication_recovery'";
const MASTER =
  "CHANGE MASTER TO MASTER_USER = 'u', MASTER_PASSWORD = 'p' FOR CHANNEL 'group_replication_recovery'";
const ERROR =
  "(PRIO = 'Error' AND SUBSYSTEM = 'Repl' AND ERROR_CODE NOT IN ('MY-011541', 'MY-011542', 'MY-011543'," +
  " 'MY-011608', 'MY-011615', 'MY-010207') OR ERROR_CODE = 'MY-011682')";
const REFUSAL =
  'SELECT e.DATA AS message, starts.times, UNIX_TIMESTAMP() - UNIX_TIMESTAMP(starts.latest) AS ago FROM' +
  ' performance_schema.error_log e JOIN (SELECT MAX(LOGGED) AS latest, MAX(IF(LOGGED <= failed, LOGGED,' +
  ' NULL)) AS refused, MAX(online) AS online, MAX(quit) AS quit,' +
  ' SUM(LOGGED <= failed AND (online IS NULL OR LOGGED > online)) AS times FROM' +
  ` performance_schema.error_log JOIN (SELECT MAX(IF(${ERROR}, LOGGED,` +
  " NULL)) AS failed, MAX(IF(ERROR_CODE = 'MY-011490', LOGGED, NULL)) AS online," +
  " MAX(IF(ERROR_CODE = 'MY-011712', LOGGED, NULL)) AS quit FROM" +
  " performance_schema.error_log) ends WHERE ERROR_CODE IN ('MY-013587', 'MY-011682')) starts WHERE" +
  ` ${ERROR} AND IF(online > refused, quit > online AND e.LOGGED >= quit - INTERVAL 5 SECOND` +
  " AND ERROR_CODE NOT IN ('MY-013780', 'MY-013781', 'MY-011735'), e.LOGGED >= refused)" +
  ' ORDER BY e.LOGGED LIMIT 1';
const COUNTED =
  "SELECT 'could not start replication: the log of its container tells why' AS message, SUM_ERRORS AS times," +
  ' UNIX_TIMESTAMP() - UNIX_TIMESTAMP(LAST_SEEN) AS ago FROM performance_schema.events_statements_summary_by_digest' +
  " WHERE DIGEST_TEXT = 'START GROUP_REPLICATION' AND SUM_ERRORS > 0 ORDER BY LAST_SEEN DESC LIMIT 1";
const USERS =
  "SELECT ATTRIBUTE->'$.users' AS users, EXISTS (SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'mysql_operator' AND TABLE_NAME = 'owners') AS tenants FROM information_schema.USER_ATTRIBUTES WHERE USER = 'mysql_operator' AND HOST = '%'";

const NEW = {
  recoveryAccount: SOURCE,
  setPrimary: "SELECT group_replication_set_as_primary('uuid', 1)",
  roleFrom: 'column',
  view: VIEW,
  clone: CLONE,
  forgetTransactions: 'RESET BINARY LOGS AND GTIDS',
  refusal: REFUSAL,
  startError: `SELECT DATA AS message FROM performance_schema.error_log WHERE ${ERROR} AND UNIX_TIMESTAMP(LOGGED) >= 7 ORDER BY LOGGED LIMIT 1`,
  persisted: 'SELECT VARIABLE_NAME AS name FROM performance_schema.persisted_variables ORDER BY 1',
  waitsForRoom:
    "EXISTS (SELECT 1 FROM performance_schema.error_log WHERE ERROR_CODE = 'MY-000035' AND LOGGED > NOW() - INTERVAL 11 MINUTE)",
  users: USERS,
  hasMemberActions: true,
  groupPort: 3306,
};
const OLD = { ...NEW, forgetTransactions: 'RESET MASTER' };
const UNTIMED = "SELECT group_replication_set_as_primary('uuid')";
const WITHOUT_CLONE = {
  ...OLD,
  groupPort: 33061,
  recoveryAccount: MASTER,
  refusal: COUNTED,
  startError: undefined,
  waitsForRoom: undefined,
  clone: undefined,
  forgetTransactions: undefined,
  users: undefined,
  hasMemberActions: false,
};

describe('each server gets the statements of its version', () => {
  for (const [version, expected] of Object.entries({
    '9.7.4': { ...NEW, versions: '9.x' },
    '8.4.3': { ...NEW, versions: '8.1 to 8.4' },
    '8.0.40': { ...OLD, versions: '8.0.40', setPrimary: UNTIMED },
    '8.0.28': { ...OLD, versions: '8.0.28', setPrimary: UNTIMED },
    '8.0.26': { ...OLD, versions: '8.0.26', setPrimary: UNTIMED, groupPort: 33061 },
    '8.0.22': {
      ...OLD,
      versions: '8.0.22',
      setPrimary: UNTIMED,
      groupPort: 33061,
      recoveryAccount: MASTER,
      hasMemberActions: false,
    },
    '8.0.21': {
      ...OLD,
      versions: '8.0.21',
      setPrimary: UNTIMED,
      groupPort: 33061,
      recoveryAccount: MASTER,
      refusal: COUNTED,
      startError: undefined,
      waitsForRoom: undefined,
      hasMemberActions: false,
    },
    '8.0.16': { ...WITHOUT_CLONE, versions: '8.0.16', setPrimary: UNTIMED },
    '8.0.12': { ...WITHOUT_CLONE, versions: '8.0.12', setPrimary: undefined },
    '5.7.44-log': {
      ...WITHOUT_CLONE,
      versions: '5.7',
      persisted: undefined,
      setPrimary: undefined,
      roleFrom: 'status variable',
    },
  })) {
    test(`MySQL ${version} gets the SQL statements that its version supports`, () => {
      assert.deepEqual(spoken(version), expected);
    });
  }

  test('a future version such as MySQL 11.2.0 gets the SQL statements of 9.x', () => {
    assert.equal(dialectFor('11.2.0').versions, '9.x');
  });
});

test("a follower's replication channel applies with parallel workers from MySQL 9.7.4 on", () => {
  const versions = ['5.7.44', '8.0.40', '8.4.3', '9.7.3', '9.7.4', '10.0.0'];
  assert.deepEqual(
    versions.filter((version) => dialectFor(version).followsInParallel),
    ['9.7.4', '10.0.0'],
  );
});

test('MySQL versions are compared by their three numbers, whatever suffix follows', () => {
  assert.ok(compareVersions('8.4.9', '8.4.10') < 0);
  assert.ok(compareVersions('9.0.0', '8.4.10-log') > 0);
  assert.equal(compareVersions('8.0.36-28.1', '8.0.36'), 0);
});

test("a member that is newer than its group's oldest member cannot be made primary, and on MySQL 5.7 no member can", () => {
  assert.equal(mayBeMadePrimary('8.4.3', ['8.4.3', '8.4.4']), true);
  assert.equal(mayBeMadePrimary('8.4.4', ['8.4.3', '8.4.4']), false);
  assert.equal(mayBeMadePrimary('5.7.44', ['5.7.44', '5.7.44']), false);
});

test('each MySQL feature that the agent uses is enabled from its first version on, and in all later versions', () => {
  for (const [name, since] of Object.entries(SINCE))
    assert.deepEqual(
      SOME_VERSIONS.filter((version) => dialectFor(version)[name as keyof Dialect]),
      SOME_VERSIONS.slice(SOME_VERSIONS.indexOf(since)),
      name,
    );
});
