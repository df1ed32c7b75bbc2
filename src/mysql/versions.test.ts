/**
 * Tests the output of scripts/lib/versions.sh for each MySQL version, and that the operator's dialects agree
 * with it.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { compareVersions, dialectFor } from './dialect-for-version.ts';
import type { Dialect } from './dialects/dialect.ts';
import { canOpenDataVersion, stepsBetween } from './upgrade-paths.ts';

/**
 * The versions to test, oldest first. For each change in MySQL, the list has the last version before it and
 * the first one after it.
 */
const VERSIONS =
  '5.7.22 5.7.44 8.0.11 8.0.12 8.0.13 8.0.14 8.0.16 8.0.17 8.0.20 8.0.21 8.0.22 8.0.23 8.0.26 8.0.27 8.0.28 8.0.29 8.0.30 8.0.35 8.0.41 8.1.0 8.4.3 9.0.1 9.7.4'.split(
    ' ',
  );

/** The folder with env.sh and versions.sh. */
const SCRIPTS = join(import.meta.dirname, 'scripts/lib');

/** Runs a script that has sourced versions.sh. */
const bash = (script: string, args: readonly string[], more: NodeJS.ProcessEnv = {}): string =>
  execFileSync(
    'bash',
    ['-c', `set -u; . "$CONFIG/env.sh"; . "$CONFIG/versions.sh"; ${script}`, 'bash', ...args],
    {
      env: {
        PATH: process.env.PATH ?? '',
        CONFIG: SCRIPTS,
        POD_NAME: 'db-0',
        HOST_NAME: 'db-0',
        MYSQLD_VERSION: '9.7.4',
        ...more,
      },
      encoding: 'utf8',
      // bash reads ~/.bashrc when its standard input is a socket.
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  );

const FUNCTIONS = [...readFileSync(join(SCRIPTS, 'versions.sh'), 'utf8').matchAll(/^(\w+)\(\)/gm)]
  .map(([, name = '']) => name)
  // Skip the comparison at_least, and two functions that read a data volume.
  .filter((name) => !['at_least', 'holds_57_data', 'data_version'].includes(name));

/**
 * The output of every function in versions.sh for every MySQL version. A function that takes a password or a
 * server_uuid gets the placeholder X. One that takes the version of a data directory gets 5.7.22 or 8.0.36.
 */
const SAID = bash(
  `functions=$1; shift
  for MYSQLD_VERSION; do for name in $functions; do
    case $name in
      steps_from) steps_from 5.7.22 ;;
      can_*|has_*|uses_*) if "$name" 8.0.36; then echo yes; else echo no; fi ;;
      *) "$name" X ;;
    esac | while read -r line; do printf '%s\t' "$name" "$MYSQLD_VERSION" "$line"; echo; done
  done; done`,
  [FUNCTIONS.join(' '), ...VERSIONS],
)
  .trimEnd()
  .split('\n')
  .map((row) => {
    const [name = '', version = '', line = ''] = row.split('\t');
    return { name, version, line };
  });

const linesFor = (version: string, name: string): readonly string[] =>
  SAID.filter((said) => said.version === version && said.name === name).map(({ line }) => line);

/** Maps each line that a function prints to the versions that get it, as in "5.7.22 to 8.0.16, 9.7.4". */
const serversOf = (name: string): Readonly<Record<string, string>> => {
  const lines = Object.groupBy(
    SAID.filter((said) => said.name === name),
    ({ line }) => line,
  );
  return Object.fromEntries(
    Object.entries(lines).map(([line, all = []]) => [line, ranges(all.map(({ version }) => version))]),
  );
};

function ranges(versions: readonly string[]): string {
  const found: { first: string; last: string }[] = [];
  for (const version of versions) {
    const current = found.at(-1);
    if (current && VERSIONS.indexOf(version) === VERSIONS.indexOf(current.last) + 1) current.last = version;
    else found.push({ first: version, last: version });
  }
  return found.map(({ first, last }) => (first === last ? first : `${first} to ${last}`)).join(', ');
}

const ALL = '5.7.22 to 9.7.4';
const GROUP_MEMBERS = 'performance_schema.replication_group_members';
const STATUS = 'FROM performance_schema.global_status';
const PRIMARY_MEMBER = "WHERE VARIABLE_NAME = 'group_replication_primary_member'";
const CHANNEL = "FOR CHANNEL 'group_replication_recovery'";

/**
 * Maps each line that a function prints to the versions that get it. After a change of versions.sh, this
 * table shows which servers are affected.
 */
const EXPECTED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  can_apply_in_parallel: { no: '5.7.22 to 8.0.26', yes: '8.0.27 to 9.7.4' },
  can_skip_log_writers: { no: '5.7.22 to 8.1.0', yes: '8.4.3 to 9.7.4' },
  can_limit_sessions: { no: '5.7.22 to 8.0.27', yes: '8.0.28 to 9.7.4' },
  has_components: { no: '5.7.22 to 5.7.44', yes: '8.0.11 to 9.7.4' },
  has_builtin_md5: { yes: '5.7.22 to 9.0.1', no: '9.7.4' },
  can_choose_foreign_keys: { no: '5.7.22 to 9.0.1', yes: '9.7.4' },
  can_clone: { no: '5.7.22 to 8.0.16', yes: '8.0.17 to 9.7.4' },
  has_admin_interface: { no: '5.7.22 to 8.0.26', yes: '8.0.27 to 9.7.4' },
  uses_xcom: { yes: '5.7.22 to 8.0.26', no: '8.0.27 to 9.7.4' },
  group_port: { 33061: '5.7.22 to 8.0.26', 3306: '8.0.27 to 9.7.4' },
  version_options: {
    'plugin_load_add = mysql_clone.so': '8.0.17 to 9.7.4',
    'loose_group_replication_communication_stack = MYSQL': '8.0.27 to 9.7.4',
    'binlog_checksum = NONE': '5.7.22 to 8.0.20',
    'master_info_repository = TABLE': '5.7.22 to 5.7.44',
    'relay_log_info_repository = TABLE': '5.7.22 to 5.7.44',
    'transaction_write_set_extraction = XXHASH64': '5.7.22 to 5.7.44',
    'log_slave_updates = ON': '5.7.22 to 5.7.44',
    "performance_schema_instrument = 'wait/lock/metadata/sql/mdl=ON'": '5.7.22 to 5.7.44',
    'thread_cache_size = 0': '5.7.22 to 5.7.44',
    'loose_group_replication_ip_whitelist = 0.0.0.0/0': '5.7.22 to 8.0.13',
    'loose_group_replication_ip_whitelist = 0.0.0.0/0,::/0': '8.0.14 to 8.0.21',
    'loose_group_replication_ip_allowlist = 0.0.0.0/0,::/0': '8.0.22 to 9.7.4',
  },
  // The series through which data from MySQL 5.7.22 must be upgraded, and the servers that need each step.
  steps_from: { '8.0': '8.1.0 to 9.7.4', '8.4': '9.0.1 to 9.7.4' },
  // Which server versions can open a data directory that MySQL 8.0.36 has written.
  can_open: { no: '5.7.22 to 8.0.30', yes: '8.0.35 to 9.7.4' },
  compound_statement: {
    'X;': '5.7.22 to 8.0.17',
    'DELIMITER $$': '8.0.20 to 9.7.4',
    'X $$': '8.0.20 to 9.7.4',
    'DELIMITER ;': '8.0.20 to 9.7.4',
  },
  identified_by: {
    'IDENTIFIED BY X': '5.7.22 to 8.1.0',
    'IDENTIFIED WITH caching_sha2_password BY X': '8.4.3 to 9.7.4',
  },
  account_rules: {
    'PASSWORD EXPIRE NEVER': '5.7.22 to 5.7.44',
    'PASSWORD EXPIRE NEVER PASSWORD HISTORY 0 PASSWORD REUSE INTERVAL 0 DAY': '8.0.11 to 9.7.4',
  },
  replication_privileges: {
    'REPLICATION SLAVE': ALL,
    CONNECTION_ADMIN: '8.0.11 to 9.7.4',
    BACKUP_ADMIN: '8.0.11 to 9.7.4',
    CLONE_ADMIN: '8.0.17 to 9.7.4',
    GROUP_REPLICATION_STREAM: '8.0.27 to 9.7.4',
    SERVICE_CONNECTION_ADMIN: '8.0.27 to 9.7.4',
  },
  replica_word: { SLAVE: '5.7.22 to 8.0.21', REPLICA: '8.0.22 to 9.7.4' },
  change_source: {
    'CHANGE MASTER TO X': '5.7.22 to 8.0.22',
    'CHANGE REPLICATION SOURCE TO X': '8.0.23 to 9.7.4',
  },
  recovery_account: {
    [`CHANGE MASTER TO MASTER_USER = 'mysql_replication', MASTER_PASSWORD = X ${CHANNEL}`]:
      '5.7.22 to 8.0.22',
    [`CHANGE REPLICATION SOURCE TO SOURCE_USER = 'mysql_replication', SOURCE_PASSWORD = X ${CHANNEL}`]:
      '8.0.23 to 9.7.4',
  },
  forget_sources: { 'RESET SLAVE ALL': '5.7.22 to 8.0.21', 'RESET REPLICA ALL': '8.0.22 to 9.7.4' },
  replay_channel: {
    "CHANGE MASTER TO RELAY_LOG_FILE = 'X', RELAY_LOG_POS = 4, MASTER_HOST = 'none' FOR CHANNEL 'restore';":
      '5.7.22 to 8.0.22',
    "CHANGE REPLICATION SOURCE TO RELAY_LOG_FILE = 'X', RELAY_LOG_POS = 4, SOURCE_HOST = 'none' FOR CHANNEL 'restore';":
      '8.0.23 to 9.7.4',
  },
  replay_status: {
    "SHOW SLAVE STATUS FOR CHANNEL 'restore'": '5.7.22 to 8.0.21',
    "SHOW REPLICA STATUS FOR CHANNEL 'restore'": '8.0.22 to 9.7.4',
  },
  resume_replay: {
    "CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = (X) FOR CHANNEL 'restore';": '5.7.22 to 9.7.4',
    'START SLAVE SQL_THREAD': '5.7.22 to 8.0.21',
    'START REPLICA SQL_THREAD': '8.0.22 to 9.7.4',
  },
  end_replay: {
    "STOP SLAVE FOR CHANNEL 'restore'": '5.7.22 to 8.0.21',
    "STOP REPLICA FOR CHANNEL 'restore'": '8.0.22 to 9.7.4',
  },
  workers_variable: {
    slave_parallel_workers: '5.7.22 to 8.0.23',
    replica_parallel_workers: '8.0.26 to 9.7.4',
  },
  is_fenced: {
    FALSE: '5.7.22 to 8.0.23',
    "EXISTS (SELECT 1 FROM performance_schema.replication_group_member_actions WHERE name = 'mysql_disable_super_read_only_if_primary' AND NOT enabled)":
      '8.0.26 to 9.7.4',
  },
  show_pair: {
    "SET GLOBAL ssl_ca = '/etc/mysql-tls/ca.crt', GLOBAL ssl_cert = '/etc/mysql-tls/tls.crt', GLOBAL ssl_key = '/etc/mysql-tls/tls.key';":
      '8.0.16 to 9.7.4',
    'ALTER INSTANCE RELOAD TLS;': '8.0.16 to 9.7.4',
  },
  primary_query: {
    [`SELECT VARIABLE_VALUE ${STATUS} ${PRIMARY_MEMBER}`]: '5.7.22 to 5.7.44',
    [`SELECT MEMBER_ID FROM ${GROUP_MEMBERS} WHERE MEMBER_ROLE = 'PRIMARY'`]: '8.0.11 to 9.7.4',
  },
};

describe('versions.sh', () => {
  test("every function in versions.sh, the shell library of differences between MySQL versions, has an entry in the tests' table of expected output", () => {
    assert.deepEqual(FUNCTIONS, Object.keys(EXPECTED));
  });
  for (const [name, lines] of Object.entries(EXPECTED)) {
    test(`${name} in versions.sh gives the expected output for each MySQL version`, () => {
      assert.deepEqual(serversOf(name), lines);
    });
  }
});

const has = (line: string) => (lines: readonly string[]) => lines.some((one) => one.includes(line));
const only = (lines: readonly string[]) => lines.join('\n');
const isYes = (lines: readonly string[]) => only(lines) === 'yes';

/**
 * The version-dependent facts that both versions.sh and the TypeScript SQL dialects define. Each has one
 * function that reads it from the script's output, and one that reads it from a dialect.
 */
const SHARED: readonly (readonly [
  name: string,
  inBash: (lines: readonly string[]) => unknown,
  inDialect: (dialect: Dialect) => unknown,
])[] = [
  ['can_clone', isYes, ({ clone }) => clone !== undefined],
  ['is_fenced', has('member_actions'), ({ hasMemberActions }) => hasMemberActions],
  ['show_pair', (lines) => lines.join(' '), ({ showPair }) => showPair?.('/etc/mysql-tls') ?? ''],
  ['uses_xcom', isYes, ({ groupPort }) => groupPort !== 3306],
  ['group_port', only, ({ groupPort }) => String(groupPort)],
  ['version_options', has('mysql_clone.so'), ({ clone }) => clone !== undefined],
  ['version_options', has('communication_stack = MYSQL'), ({ groupPort }) => groupPort === 3306],
  ['recovery_account', only, ({ recoveryAccount }) => recoveryAccount("'mysql_replication'", 'X')],
  ['primary_query', has('MEMBER_ROLE'), ({ peers }) => peers.includes('MEMBER_ROLE')],
];

describe('versions.sh and the dialects of the operator', () => {
  for (const version of VERSIONS) {
    test(`versions.sh and the operator's SQL dialect agree on the features and statements of MySQL ${version}`, () => {
      const dialect = dialectFor(version);
      for (const [name, inBash, inDialect] of SHARED) {
        const ours = inBash(linesFor(version, name));
        const theirs = inDialect(dialect);
        if (theirs === undefined) continue;
        assert.equal(
          ours,
          theirs,
          `MySQL ${version}, ${name}: versions.sh has ${ours}, the dialect ${theirs}`,
        );
      }
    });
  }

  test('versions.sh and the operator agree on which server versions can open which data versions', () => {
    const versions = [...VERSIONS, '26.7.0', '26.10.0'];
    const pairs = versions.flatMap((data) => versions.map((server) => [data, server] as const));
    const judge = `while [ $# -gt 0 ]; do MYSQLD_VERSION=$2
      [ -z "$(steps_from "$1")" ] && can_open "$1" && echo yes || echo "no $(steps_from "$1" | tr '\\n' ' ')"; shift 2; done`;
    const answers = bash(judge, pairs.flat()).trimEnd().split('\n');
    for (const [index, [data, server]] of pairs.entries()) {
      const steps = stepsBetween(data, server).map((step) => `${step} `);
      const expected = canOpenDataVersion(data, server) ? 'yes' : `no ${steps.join('')}`;
      assert.equal(answers[index]?.trimEnd(), expected.trimEnd(), `data of ${data} in MySQL ${server}`);
    }
  });

  test('versions.sh and the operator compare MySQL versions the same way', () => {
    const pairs = VERSIONS.flatMap((have) => VERSIONS.map((want) => [have, want] as const));
    const compare =
      'while [ $# -gt 0 ]; do MYSQLD_VERSION=$1; at_least "$2" && echo yes || echo no; shift 2; done';
    const answers = bash(compare, pairs.flat()).trim().split('\n');
    for (const [index, [have, want]] of pairs.entries()) {
      const expected = compareVersions(have, want) >= 0 ? 'yes' : 'no';
      assert.equal(answers[index], expected, `is ${have} at least ${want}?`);
    }
  });
});

describe('the version of the server', () => {
  /** Returns the version that versions.sh detects when mysqld is replaced by this script. */
  const versionFrom = (mysqld: string): string => {
    const folder = mkdtempSync(join(tmpdir(), 'mysqld-'));
    const MYSQLD = join(folder, 'mysqld');
    try {
      writeFileSync(MYSQLD, `#!/bin/sh\n${mysqld}\n`);
      chmodSync(MYSQLD, 0o755);
      return bash('printf %s "$MYSQLD_VERSION"', [], { MYSQLD, MYSQLD_VERSION: '' });
    } finally {
      rmSync(folder, { recursive: true });
    }
  };

  test("versions.sh reads the server version from mysqld's output, without the vendor's suffix", () => {
    const reported = (version: string) =>
      versionFrom(`echo "/usr/sbin/mysqld  Ver ${version} for Linux on x86_64 (GPL)"`);
    assert.equal(reported('8.4.3'), '8.4.3');
    assert.equal(reported('8.0.36-28.1'), '8.0.36');
    assert.equal(reported('5.7.44-log'), '5.7.44');
  });

  test('versions.sh fails with a clear message when the image has no working mysqld', () => {
    assert.throws(() => versionFrom('exit 1'), /mysqld does not run: is this an image of MySQL\?/);
  });
});
