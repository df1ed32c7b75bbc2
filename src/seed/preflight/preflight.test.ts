import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { providerOf } from '../../mysql/source/cloud-provider-accounts-and-schemas.ts';
import type { OwnServer, PreflightFacts, SourceFacts } from './checks/input-types.ts';
import { parseGrants } from './checks/parse-show-grants.ts';
import { preflightOf } from './preflight.ts';
import { MAX_REFUSAL_BYTES } from './refusal-message.ts';

const GRANT =
  'GRANT SELECT, LOCK TABLES, REPLICATION SLAVE, REPLICATION CLIENT, SHOW VIEW, EVENT, TRIGGER ON *.* TO `mover`@`%`';
const VARIABLES = {
  log_bin: 'ON',
  gtid_mode: 'ON',
  binlog_format: 'ROW',
  log_replica_updates: 'ON',
  binlog_expire_logs_seconds: '2592000',
  lower_case_table_names: '0',
  partial_revokes: 'OFF',
  time_zone: 'SYSTEM',
  system_time_zone: 'UTC',
};
const clocks = (...shown: string[]) => new Map(shown.map((clock, index) => [100 * (index + 1), clock]));
const CLOCKS = clocks('a', 'b', 'c');
const FAILED = { failure: 'error 3024: timeout' };
const tables = (...names: string[]) => ({
  value: names.map((full) => ({ schema: full.split('.')[0] ?? '', name: full.split('.')[1] ?? '' })),
});
const on = (id: string) => ({ provider: { value: providerOf(id) } });
const variables = (changes: Record<string, string> = {}) =>
  new Map(Object.entries({ ...VARIABLES, ...changes }));
const having = (changes: Record<string, string>) => ({ variables: variables(changes) });
const granted = (...lines: string[]) => ({ grants: parseGrants(lines) });
const CLONABLE = {
  version: '8.4.2',
  hasClonePlugin: { value: true },
  ...granted(GRANT, 'GRANT BACKUP_ADMIN,CLONE_ADMIN ON *.* TO `mover`@`%`'),
};

function check(
  source: Partial<SourceFacts> = {},
  own: Partial<OwnServer> = {},
  rest: Partial<PreflightFacts> = {},
) {
  return preflightOf('old', {
    source: {
      version: '8.0.33',
      variables: variables(),
      grantee: "'mover'@'%'",
      ...granted(GRANT),
      provider: { value: undefined },
      schemas: { value: ['app'] },
      isReplica: { value: false },
      filtersLog: { value: false },
      rdsRetentionHours: { value: undefined },
      dataBytes: { value: 1e6 },
      clocks: { value: CLOCKS },
      otherEngines: tables(),
      keyless: tables(),
      staleViews: tables(),
      hashingUses: { value: [] },
      heartbeats: tables(),
      providerTables: tables(),
      nativeAccounts: { value: [] },
      shutOut: { value: [] },
      settings: { value: new Map() },
      providerAccounts: { value: [] },
      leftOut: { value: [] },
      hasClonePlugin: { value: false },
      ...source,
    },
    own: {
      version: '8.4.2',
      variables: variables(),
      clocks: CLOCKS,
      settings: new Map(),
      hasNativePassword: false,
      ...own,
    },
    user: 'mover',
    passwordBytes: 32,
    now: 150,
    ...rest,
  });
}
type Result = ReturnType<typeof check>;

function refuses({ obstacles, refusal }: Result, expected: RegExp) {
  assert.equal(obstacles.length, 1, refusal);
  assert.match(refusal ?? '', expected);
}
function warns({ refusal, warnings }: Result, expected: RegExp) {
  assert.equal(refusal, undefined);
  assert.match(warnings.join('\n'), expected);
}
const passes = ({ obstacles, warnings }: Result) => assert.deepEqual([...obstacles, ...warnings], []);

test('a plain source passes without a word', () => {
  passes(check());
  assert.equal(check().canClone, false);
});

test('a source of another series is refused', () => {
  refuses(check({}, { version: '9.7.4' }), /runs MySQL 8.0.33, and this is 9.7.4/);
});

test('MD5() in a table is refused only by a follower that could not create it', () => {
  const source = { version: '8.4.2', hashingUses: { value: ['app.t (column h)'] } };
  passes(check(source));
  refuses(check(source, { version: '9.7.4' }), /app\.t \(column h\): use SHA2/);
});

test('a clone needs the plugin, the privilege and the series', () => {
  assert.equal(check(CLONABLE).canClone, true);
  for (const lack of [
    { hasClonePlugin: { value: false } },
    { hasClonePlugin: FAILED },
    granted(GRANT),
    { version: '8.0.41' },
  ])
    assert.equal(check({ ...CLONABLE, ...lack }).canClone, false);
});

describe('the binary log', () => {
  test('must be on, with GTIDs and rows, and unfiltered', () => {
    refuses(check(having({ log_bin: 'OFF' })), /no binary log/);
    refuses(check(having({ gtid_mode: 'ON_PERMISSIVE' })), /no GTIDs/);
    refuses(check(having({ binlog_format: 'MIXED' })), /binlog_format is MIXED/);
    refuses(check({ filtersLog: { value: true } }), /leaves out databases/);
  });

  test('of a replica must have what it applies', () => {
    const unlogged = having({ log_replica_updates: 'OFF' });
    passes(check(unlogged));
    passes(check({ isReplica: { value: true } }));
    refuses(check({ ...unlogged, isReplica: { value: true } }), /turn on log_replica_updates/);
  });

  test('is kept by the setting of RDS, and not by the variable', () => {
    const rds = { ...on('rds'), ...having({ binlog_expire_logs_seconds: '1' }) };
    refuses(check(rds), /rds_set_configuration\('binlog retention hours', 24\)/);
    assert.doesNotMatch(check({ ...rds, rdsRetentionHours: { value: 24 } }).warnings.join(), /binary log/);
    warns(
      check({ ...rds, rdsRetentionHours: FAILED }),
      /check of how long it keeps its binary log has failed/,
    );
    warns(check({ ...on('rds'), ...having({ aurora_version: '3.08.0' }) }), /Aurora may purge/);
  });

  test('is purged at once by Azure with the value that means never elsewhere', () => {
    const zero = having({ binlog_expire_logs_seconds: '0' });
    refuses(check({ ...zero, ...on('azure') }), /Azure purges/);
    passes(check(zero));
  });

  test('that expires soon is an obstacle only when no copy can be fast enough', () => {
    const minute = having({ binlog_expire_logs_seconds: '60' });
    warns(check(minute), /for 60 s, and a copy that takes longer/);
    refuses(check({ ...minute, dataBytes: { value: 100e9 } }), /for 60 s, too short to copy 100 GB/);
    passes(check(having({ binlog_expire_logs_seconds: '60', binlog_expire_logs_auto_purge: 'OFF' })));
    const day = having({ binlog_expire_logs_seconds: '0', expire_logs_days: '1' });
    passes(check(day));
    warns(check({ ...day, dataBytes: { value: 1e12 } }), /for 86400 s/);
  });
});

describe('privileges', () => {
  const revoke = (schema: string) => `REVOKE INSERT, EVENT, TRIGGER ON \`${schema}\`.* FROM \`mover\`@\`%\``;

  test('that are missing come as a statement', () => {
    const grants = granted(GRANT.replace(', TRIGGER', ''), 'GRANT TRIGGER ON `app`.* TO `mover`@`%`');
    refuses(check(grants), /GRANT TRIGGER ON \*\.\* TO 'mover'@'%'\.$/);
  });

  test('may be revoked only on schemas that are not copied', () => {
    passes(
      check(granted(GRANT, revoke('mysql'), revoke('sys'), 'REVOKE INSERT ON `app`.* FROM `mover`@`%`')),
    );
    refuses(
      check(granted(GRANT, revoke('a``b'), revoke('mysql2'))),
      /mover may not read all of `a``b`, mysql2:/,
    );
    const metrics = granted(GRANT, revoke('metrics_user_telegraf'));
    refuses(check(metrics), /may not read all of metrics_user_telegraf/);
    assert.equal(check({ ...metrics, ...on('aiven') }).refusal, undefined);
  });

  test('on each schema count when the account sees all schemas', () => {
    const global = 'GRANT SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO `mover`@`%`';
    const each = [
      'GRANT ALL PRIVILEGES ON `my\\_app`.* TO `mover`@`%`',
      'GRANT SELECT ON `mysql`.* TO `mover`@`%`',
      'GRANT SELECT ON `performance_schema`.* TO `mover`@`%`',
    ];
    const schemas = { value: ['my_app'] };
    warns(check({ schemas, ...granted(global, ...each) }), /grant them on each new database too/);
    refuses(
      check({ schemas: { value: ['my_app', 'other'] }, ...granted(global, ...each) }),
      /GRANT SELECT, SHOW/,
    );
    refuses(
      check({ schemas, ...granted(global.replace('SHOW DATABASES, ', ''), ...each) }),
      /GRANT SELECT, SHOW/,
    );
  });

  test('are of no use with a password that replication refuses', () => {
    refuses(check({}, {}, { passwordBytes: 33 }), /at most 32 bytes/);
  });
});

describe('settings', () => {
  test('that change names, grants or DDL must be ours too', () => {
    for (const [name, value, expected] of [
      ['lower_case_table_names', '1', /again with lower_case_table_names: "1"/],
      ['partial_revokes', 'ON', /set partial_revokes: true/],
      ['div_precision_increment', '9', /set div_precision_increment: "9" in spec.config/],
    ] as const) {
      refuses(check(having({ [name]: value })), expected);
      passes(check(having({ [name]: value }), having({ [name]: value })));
    }
    passes(check({}, having({ partial_revokes: 'ON', automatic_sp_privileges: 'OFF' })));
  });

  test('of the zone SYSTEM are compared by clocks, with the next difference as the example', () => {
    refuses(
      check({ clocks: { value: clocks('A', 'B', 'C') } }),
      /\(UTC\) is not ours.*\(B there is b here\)/,
    );
    refuses(check({ clocks: { value: clocks('A', 'b', 'c') } }), /\(A there is a here\)/);
    const named = having({ time_zone: '+01:00' });
    passes(check({ ...named, clocks: { value: clocks('A', 'B', 'C') } }, named));
  });
});

test('settings that change only the results of clients are a warning', () => {
  const settings = (mode: string, revokes: string) =>
    new Map([
      ['sql_mode', mode],
      ['partial_revokes', revokes],
    ]);
  const result = check(
    { settings: { value: settings('', 'OFF') } },
    { settings: settings('ANSI_QUOTES', 'ON') },
  );
  warns(result, /^Its clients would get other results here: set sql_mode: "" in spec.config\.$/);
});

test('tables are named up to eight', () => {
  refuses(check({ otherEngines: tables('app.old') }), /ENGINE = InnoDB on app.old\.$/);
  refuses(
    check({ keyless: tables(...[...'abcdefghij'].map((name) => `app.${name}`)) }),
    /app.h and 2 more\.$/,
  );
});

test('a stale view stops a copy, but not a clone', () => {
  refuses(check({ staleViews: tables('app.stale') }), /repair or drop app.stale/);
  warns(check({ ...CLONABLE, staleViews: tables('app.stale') }), /repair or drop app.stale/);
});

test('native passwords need the plugin, which 9 does not have', () => {
  const native = { nativeAccounts: { value: ['app@%'] } };
  refuses(check(native), /app@%: change them to caching_sha2_password, or set mysql_native_password/);
  refuses(check({ ...native, version: '8.4.2' }, { version: '9.7.4' }), /caching_sha2_password\.$/);
  passes(check(native, { hasNativePassword: true }));
});

test("a provider's own are named, and so is the cutover without read_only", () => {
  const result = check({ ...on('aiven'), providerAccounts: { value: ['repluser'] } });
  warns(result, /^It cannot be made read-only/);
  warns(result, /Left out.*: the database metrics_user_telegraf, repluser\./);
  assert.ok(result.excludedSchemas.includes('metrics_user_telegraf'));
  assert.ok(!check().excludedSchemas.includes('metrics_user_telegraf'));
});

test('what a copy by SQL leaves out is a warning, also where a clone is tried first', () => {
  const leftOut = { value: ["'root'@'10.%'", 'mysql.mine'] };
  warns(check({ leftOut }), /^The copy leaves out 'root'@'10.%', mysql.mine: /);
  warns(check({ ...CLONABLE, leftOut }), /^If the clone fails, the copy leaves out 'root'/);
});

test('only a heartbeat that is replicated must be stopped', () => {
  const result = check({ heartbeats: tables('mysql.heartbeat', 'percona.heartbeat') });
  warns(result, /stop whatever writes percona.heartbeat\./);
  warns(result, /mysql.heartbeat is not replicated/);
});

describe('a check that could not run', () => {
  test('stops the copy if the copy depends on it', () => {
    for (const fact of ['provider', 'clocks', 'otherEngines', 'keyless', 'nativeAccounts'])
      refuses(check({ [fact]: FAILED }), /The check of .* has failed: error 3024/);
  });

  test('is a warning otherwise', () => {
    for (const fact of [
      'filtersLog',
      'staleViews',
      'heartbeats',
      'providerTables',
      'dataBytes',
      'shutOut',
      'leftOut',
      'settings',
    ])
      warns(check({ [fact]: FAILED }), /The check of .* has failed: error 3024/);
  });

  test('is no second obstacle where SELECT is missing', () => {
    refuses(
      check({ nativeAccounts: FAILED, ...granted(GRANT.replace('SELECT, ', '')) }),
      /may be incomplete/,
    );
  });
});

test('the message has both ends of every obstacle, however long the names are', () => {
  const long = tables(...[...'abcdefghi'].map((name) => `${'ю'.repeat(64)}.${name}${'"'.repeat(63)}`));
  const { refusal = '', obstacles } = check({
    ...having({ log_bin: 'OFF', gtid_mode: 'OFF', binlog_format: 'MIXED', partial_revokes: 'ON' }),
    otherEngines: long,
    keyless: long,
    staleViews: long,
    nativeAccounts: { value: ['app@%'] },
  });
  assert.ok(Buffer.byteLength(JSON.stringify(refusal)) <= MAX_REFUSAL_BYTES);
  assert.equal(obstacles.length, 8);
  for (const text of obstacles)
    assert.ok(refusal.includes(text.slice(0, 60)) && refusal.includes(text.slice(-60)), text);
});
