/**
 * Checks how the CRD validates a Mysql before the operator sees it. With CONTRACT_KUBECONFIG, the tests run
 * against a real API server.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { parse, parseAllDocuments } from 'yaml';
import type { Mysql } from '../../src/api/mysql.ts';
import { Permanent } from '../../src/errors.ts';
import { FIXED } from '../../src/mysql/config/my-cnf.ts';
import { anEndpoint, type Endpoint } from '../support/endpoint.ts';

let api: Endpoint;
before(async () => {
  api = await anEndpoint();
});
after(() => api?.[Symbol.asyncDispose]());

const azure = { provider: 'azure', bucket: 'backups', endpoint: 'https://a.example', credentialsSecret: 'a' };

let count = 0;
const freshName = (): string => {
  count += 1;
  return `m-${count}`;
};
const aMysql = (spec: Record<string, unknown> = {}, name = freshName()) => ({
  apiVersion: 'example.com/v1alpha1',
  kind: 'Mysql',
  metadata: { name, annotations: {} },
  spec: { size: 3, image: 'mysql:8.4', ...spec },
});
type Draft = ReturnType<typeof aMysql>;

const collection = () => `/apis/example.com/v1alpha1/namespaces/${api.namespace}/mysqls`;
const create = async (mysql: unknown) => {
  const query = { fieldManager: 'kubectl', fieldValidation: 'Strict' };
  return (await api.send({ method: 'POST', path: collection(), query, body: mysql })) as Mysql;
};
const change = async (mysql: Mysql | Draft, spec: unknown) => {
  const path = `${collection()}/${mysql.metadata.name}`;
  const contentType = 'application/merge-patch+json';
  return (await api.send({ method: 'PATCH', path, body: { spec }, contentType })) as Mysql;
};

const setStatus = ({ metadata }: Mysql, status: object) =>
  api.send({
    method: 'PATCH',
    path: `${collection()}/${metadata.name}/status`,
    body: { status },
    contentType: 'application/merge-patch+json',
  });

/** Asserts that the request fails permanently, with a message that matches each pattern. */
async function assertRefused(order: Promise<unknown>, ...words: RegExp[]) {
  await assert.rejects(order, (error) => {
    assert.ok(error instanceof Permanent, String(error));
    for (const word of words) assert.match(error.message, word);
    return true;
  });
}

describe('a name', () => {
  const wrong: [string, RegExp][] = [
    ['m'.repeat(41), /at most 40 characters/],
    ['m'.repeat(64), /at most 40 characters/],
    ['1st', /must be a DNS-1035 label/],
    ['a.b', /must be a DNS-1035 label/],
  ];
  for (const [name, word] of wrong) {
    test(`the CRD refuses the Mysql name ${name}, and says why`, () =>
      assertRefused(create(aMysql({}, name)), word));
  }
  for (const name of ['m'.repeat(40), 'a', 'orders-2']) {
    test(`the CRD accepts the Mysql name ${name}`, async () => {
      assert.equal((await create(aMysql({}, name))).metadata.name, name);
    });
  }
});

describe('a size', () => {
  const wrong: [unknown, RegExp][] = [
    [-1, /spec\.size: Invalid value: -1.*greater than or equal to 0/],
    [10, /spec\.size: Invalid value: 10.*less than or equal to 9/],
    [1_000, /less than or equal to 9/],
    ['3', /spec\.size.*must be of type integer: "string"/],
    [2.5, /spec\.size.*must be of type integer/],
    [undefined, /spec\.size: Required value/],
  ];
  for (const [size, word] of wrong) {
    test(`the CRD refuses a spec.size of ${JSON.stringify(size)}`, () =>
      assertRefused(create(aMysql({ size })), word));
  }
  for (const size of [0, 1, 2, 9]) {
    test(`the CRD accepts a spec.size of ${size}`, async () =>
      assert.equal((await create(aMysql({ size }))).spec.size, size));
  }
  test('the scale subresource of a Mysql refuses more than 9 replicas', async () => {
    const { metadata } = await create(aMysql());
    const path = `${collection()}/${metadata.name}/scale`;
    const contentType = 'application/merge-patch+json';
    const scale = (replicas: number) =>
      api.send({ method: 'PATCH', path, body: { spec: { replicas } }, contentType });
    await assertRefused(scale(10), /spec\.size.*less than or equal to 9/);
    await scale(5);
    const now = (await api.send({ method: 'GET', path: `${collection()}/${metadata.name}` })) as Mysql;
    assert.equal(now.spec.size, 5);
  });
});

describe('an image', () => {
  test('the CRD refuses an empty or missing spec.image', async () => {
    await assertRefused(create(aMysql({ image: '' })), /spec\.image.*at least 1 chars long/);
    await assertRefused(create(aMysql({ image: undefined })), /spec\.image: Required value/);
  });
});

describe('free-form fields', () => {
  test('the CRD limits the length of free-form strings and lists, such as the image and the tolerations', async () => {
    const long = 'a'.repeat(2_000);
    await assertRefused(create(aMysql({ image: long })), /spec\.image: Too long/);
    await assertRefused(create(aMysql({ credentialsSecret: long })), /credentialsSecret: Too long/);
    await assertRefused(create(aMysql({ podTemplate: { labels: { a: long } } })), /labels.*Too long/);
    await assertRefused(
      create(aMysql({ podTemplate: { tolerations: Array(1_001).fill({}) } })),
      /tolerations: Too many/,
    );
  });

  // The Mysqls are paused, so that an operator on the test cluster does not connect to these store endpoints.
  test('the CRD accepts any host and port in spec.backup.store.endpoint, but refuses a backslash, a space, a missing host or a non-numeric port', async () => {
    const at = (host: string) =>
      create(aMysql({ paused: true, backup: { store: { bucket: 'backups', endpoint: `https://${host}` } } }));
    for (const host of [
      'S3_a.invalid.',
      '127.0.0.1:9000/',
      '[::1]:9000',
      'bücher.invalid',
      'me:x@a.invalid',
      'a.invalid:1\n',
    ])
      await at(host);
    for (const host of ['a.invalid\\path', 'a.invalid\\@b.invalid', 'a.invalid:port', 'a b.invalid', ':1'])
      await assertRefused(at(host), /store\.endpoint.*should match/);
  });

  test('the CRD accepts only a DNS name or an IP address as spec.restore.server.host', async () => {
    const at = (host: string) =>
      create(aMysql({ paused: true, restore: { server: { host, credentialsSecret: 'old' } } }));
    for (const host of ['Old_db-1.invalid.', '127.0.0.1', '::1']) await at(host);
    for (const host of ["a'b", 'a b', 'a\\', '*', 'mysql://a'])
      await assertRefused(at(host), /server\.host.*should match/);
  });
});

describe('a Mysql', () => {
  test('the CRD refuses a Mysql without a spec', () =>
    assertRefused(create({ ...aMysql(), spec: undefined }), /spec: Required value/));

  test('a Mysql with an unknown field is refused under strict validation, and otherwise loses that field', async () => {
    await assertRefused(create(aMysql({ siez: 3 })), /unknown field "spec\.siez"/);
    const mysql = aMysql({ siez: 3 });
    const taken = (await api.send({ method: 'POST', path: collection(), body: mysql })) as Mysql;
    assert.deepEqual(Object.keys(taken.spec).sort(), ['image', 'paused', 'size', 'storage']);
  });
});

describe('the definition', () => {
  test("the Mysql CRD's schema uses only keywords that a real API server accepts", () => {
    // These are the keywords of JSONSchemaProps (apiextensions.k8s.io/v1) that the schema may use.
    const words =
      /^(type|format|description|default|enum|minimum|maximum|minLength|maxLength|minItems|maxItems|maxProperties|pattern|required|items|anyOf|properties|additionalProperties|x-kubernetes-.+)$/;
    const unknown = (node: unknown): string[] => {
      if (Array.isArray(node)) return node.flatMap(unknown);
      if (typeof node !== 'object' || node === null) return [];
      const { properties = {}, items, anyOf, additionalProperties, ...rest } = node as Record<string, object>;
      return [
        ...Object.keys(rest).filter((key) => !words.test(key)),
        ...[...Object.values(properties), items, anyOf, additionalProperties].flatMap(unknown),
      ];
    };
    const crd = parse(readFileSync(new URL('../../crds/mysql.yaml', import.meta.url), 'utf8'), {
      merge: true,
    });
    assert.deepEqual(unknown(crd.spec.versions[0].schema.openAPIV3Schema), []);
  });
});

describe('databases and users', () => {
  const refused: [string, Record<string, unknown>, RegExp][] = [
    ['a database with quotes', { databases: [{ name: 'the `best`' }] }, /a name of letters, digits/],
    ['the name of a system database', { databases: [{ name: 'MySQL' }] }, /belong to the server/],
    ['a user called root', { users: [{ name: 'root' }] }, /root and names that begin with mysql belong/],
    ['a user like the operator’s', { users: [{ name: 'mysql_operator' }] }, /belong to the server/],
    [
      'a user name that clashes with another Secret',
      { users: [{ name: 'certificate' }] },
      /are other Secrets/,
    ],
    ['a user with capitals', { users: [{ name: 'App' }] }, /lower-case letters/],
    ['the same user twice', { users: [{ name: 'app' }, { name: 'app' }] }, /Duplicate value/],
    [
      'a grant on mysql.*',
      { users: [{ name: 'app', grants: [{ privileges: ['SELECT'], level: 'mysql.*' }] }] },
      /holds everybody's passwords/,
    ],
    [
      'a grant of ALL on *.*',
      { users: [{ name: 'app', grants: [{ privileges: ['ALL'], level: '*.*' }] }] },
      /would make a second root/,
    ],
    [
      'a privilege name with SQL appended',
      { users: [{ name: 'app', grants: [{ privileges: ['SELECT ON *.* TO x; --'], level: 'app.*' }] }] },
      /privileges\[0\]/,
    ],
    ['501 users', { users: Array.from({ length: 501 }, (_, at) => ({ name: `u${at}` })) }, /at most 500/],
  ];
  for (const [what, spec, words] of refused) {
    test(`in spec.databases and spec.users, the CRD refuses ${what}`, () =>
      assertRefused(create(aMysql(spec)), words));
  }

  test('the CRD accepts a Mysql with a database and five hundred users', async () => {
    const users = Array.from({ length: 500 }, (_, at) => ({ name: `u${at}`, readWrite: ['my-shop'] }));
    await create(aMysql({ databases: [{ name: 'my-shop', characterSet: 'utf8mb4' }], users }));
  });
});

describe('backups and restores', () => {
  const store = { bucket: 'backups' };
  const refused: [string, Record<string, unknown>, RegExp][] = [
    [
      'a schedule of six fields',
      { backup: { store, schedule: '0 0 3 * * *' } },
      /a schedule has five fields/,
    ],
    ['a backup schedule with the hour 24', { backup: { store, schedule: '0 24 * * *' } }, /hour 0-23/],
    ['a verify schedule of four fields', { backup: { store, verify: '0 3 * *' } }, /five fields/],
    [
      'a retentionPolicy without a unit',
      { backup: { store, retentionPolicy: '30' } },
      /for example 30d, 4w or 6m/,
    ],
    [
      'compareRows without binlog archiving',
      { backup: { store, compareRows: true, continuous: false } },
      /compareRows needs the binary log/,
    ],
    ['an unknown provider', { backup: { store: { ...store, provider: 'gcs' } } }, /"s3", "azure"/],
    [
      'Azure without an endpoint',
      { backup: { store: { ...azure, endpoint: undefined } } },
      /azure needs endpoint/,
    ],
    [
      'Azure without a Secret',
      { restore: { store: { ...azure, credentialsSecret: undefined } } },
      /azure needs credentialsSecret/,
    ],
    [
      'an Azure container name with capitals',
      { backup: { store: { ...azure, bucket: 'Backups' } } },
      /name of a container/,
    ],
    ['a store without a bucket', { backup: { store: {} } }, /store\.bucket: Required value/],
    [
      'a bucket with its scheme',
      { backup: { store: { bucket: 's3://backups' } } },
      /bucket is only the name/,
    ],
    [
      'an endpoint with the bucket in it',
      { backup: { store: { ...store, endpoint: 'https://s3.example.com/backups' } } },
      /endpoint must be an address like/,
    ],
    [
      'a region that names a host',
      { backup: { store: { ...store, region: 'a.example/' } } },
      /region is a name/,
    ],
    [
      'a restore region that names a host',
      { restore: { store: { ...store, region: 'a.example/' } } },
      /region is a name/,
    ],
    ['initial SQL without a source', { initSql: {} }, /either configMap or secret/],
    [
      'initial SQL with two sources',
      { initSql: { configMap: 'a', secret: 'b' } },
      /either configMap or secret/,
    ],
    [
      'a targetTime without a zone',
      { restore: { store, targetTime: '2026-12-17T14:03:00' } },
      /targetTime must be a valid timestamp with a time zone/,
    ],
    [
      'a targetTime in the month 13',
      { restore: { store, targetTime: '2026-13-17T14:03:00Z' } },
      /targetTime must be a valid timestamp with a time zone/,
    ],
    [
      'a targetTime on February 31',
      { restore: { store, targetTime: '2026-02-31T14:03:00Z' } },
      /targetTime must be a valid timestamp with a time zone/,
    ],
    [
      'a range of transactions as beforeGtid',
      { restore: { store, beforeGtid: '3e11fa47-71ca-11e1-9e33-c80aa9429562:1-23' } },
      /beforeGtid must be a single transaction/,
    ],
    [
      'both a targetTime and a backup to restore',
      { restore: { store, targetTime: '2026-12-17T14:03:00Z', backup: 'a' } },
      /one of backup, targetTime and beforeGtid/,
    ],
    ['a restore without a store or server', { restore: { name: 'shop' } }, /spec\.restore\.store is needed/],
    [
      'a restore from both a store and a server',
      { restore: { store, server: { host: 'old', credentialsSecret: 'old' } } },
      /from a server or from a store/,
    ],
  ];
  for (const [what, spec, words] of refused) {
    test(`the CRD refuses a Mysql that has ${what}`, () => assertRefused(create(aMysql(spec)), words));
  }

  test('the CRD accepts common forms of cron schedules for backups, and of timestamps for restore.targetTime', async () => {
    for (const schedule of ['0 3 * * *', '*/15 0-6 1,15 * MON-FRI', '5/10 23 ? jan-mar sun', '@daily'])
      await create(aMysql({ backup: { store, schedule, retentionPolicy: '4w' } }));
    const moments = ['2026-12-17T14:03:00Z', '2026-12-31T14:03:00.25+01:00', '2026-11-30T00:00:00Z'];
    for (const targetTime of moments) await create(aMysql({ restore: { store, targetTime } }));
  });

  test('once a Mysql has data, spec.restore can be removed, but not changed or added', async () => {
    const restore = { store };
    const mysql = await create(aMysql({ restore }));
    const bootstrap = { member: 'a-0', executed: '', at: '2026-12-17T14:03:00Z' };
    const path = `${collection()}/${mysql.metadata.name}/status`;
    const contentType = 'application/merge-patch+json';
    await api.send({ method: 'PATCH', path, body: { status: { bootstrap } }, contentType });
    await assertRefused(
      change(mysql, { restore: { store, name: 'other' } }),
      /spec\.restore is for a Mysql without data, and this one has some/,
    );
    await change(mysql, { size: 1 });
    await change(mysql, { restore: null });
    await assertRefused(change(mysql, { restore }), /without data/);
  });
});

describe('spec.follow', () => {
  const follow = { host: 'old', credentialsSecret: 'old' };

  test('spec.follow needs a DNS name or an IP address as its host, and cannot be combined with spec.restore', async () => {
    for (const host of ['a b', "a'b", '-a', 'a:3306', 'mysql://a'])
      await assertRefused(create(aMysql({ follow: { ...follow, host } })), /follow\.host.*should match/);
    await assertRefused(
      create(aMysql({ follow, restore: { store: { bucket: 'backups' } } })),
      /both bring the first data/,
    );
  });

  test('spec.follow can be removed only once the follower is promoted, and cannot be added to a Mysql that has data', async () => {
    const mysql = await create(aMysql({ follow }));
    const report = (status: object) =>
      api.send({
        method: 'PATCH',
        path: `${collection()}/${mysql.metadata.name}/status`,
        body: { status },
        contentType: 'application/merge-patch+json',
      });
    const at = '2026-12-17T14:03:00Z';
    await report({ bootstrap: { member: 'a-0', executed: '', at }, follow: { channel: 'Running' } });
    await assertRefused(change(mysql, { follow: null }), /only after the promotion/);
    await change(mysql, { follow: { host: 'moved', promote: true } });
    await report({ follow: { promotedAt: at } });
    await change(mysql, { follow: null });
    await assertRefused(change(mysql, { follow }), /for a new Mysql/);
  });
});

describe('storage', () => {
  const withStorage = (storage: Record<string, unknown>) => create(aMysql({ storage }));

  test('spec.storage defaults to 10Gi, with volumes that are retained when the Mysql is deleted', async () => {
    assert.deepEqual((await create(aMysql())).spec.storage, { size: '10Gi', whenDeleted: 'Retain' });
  });
  test('spec.storage.size may grow but not shrink, and is compared as a quantity across units', async () => {
    const mysql = await withStorage({ size: '1Gi' });
    await change(mysql, { storage: { size: '1024Mi' } });
    await change(mysql, { storage: { size: '2Gi' } });
    await assertRefused(
      change(mysql, { storage: { size: '2047Mi' } }),
      /spec\.storage\.size.*may not shrink/,
    );
    // Removing the field is refused too, if the default would be smaller.
    await change(mysql, { storage: { size: '11Gi' } });
    await assertRefused(change(mysql, { storage: null }), /may not shrink/);
  });
  test("the CRD lets a user lower spec.storage.size again once the Mysql's Degraded condition has the reason Refused, as after a refused volume expansion", async () => {
    const mysql = await withStorage({ size: '2Gi' });
    const condition = (reason: string) => ({
      type: 'Degraded',
      status: 'True',
      reason,
      message: '',
      lastTransitionTime: '2026-01-02T03:04:05Z',
    });
    const tell = (reason: string) =>
      api.send({
        method: 'PATCH',
        path: `${collection()}/${mysql.metadata.name}/status`,
        body: { status: { conditions: [condition(reason)] } },
        contentType: 'application/merge-patch+json',
      });
    await tell('Errant');
    await assertRefused(change(mysql, { storage: { size: '1Gi' } }), /may not shrink/);
    await tell('Refused');
    await change(mysql, { storage: { size: '1Gi' } });
  });
  test('spec.storage.storageClassName cannot be changed, removed or added later', async () => {
    const mysql = await withStorage({ storageClassName: 'fast' });
    const word = /storageClassName cannot be changed/;
    await assertRefused(change(mysql, { storage: { storageClassName: 'slow' } }), word);
    await assertRefused(change(mysql, { storage: { storageClassName: null } }), word);
    await assertRefused(change(await create(aMysql()), { storage: { storageClassName: 'fast' } }), word);
  });
  test('the CRD refuses a spec.storage.size that is not a quantity', () =>
    assertRefused(withStorage({ size: 'big' }), /spec\.storage\.size/));
  test('spec.storage.whenDeleted must be Retain or Delete', () =>
    assertRefused(withStorage({ whenDeleted: 'Perhaps' }), /supported values: "Retain", "Delete"/));
});

describe('spec.config', () => {
  const config = {
    max_connections: 500,
    long_query_time: 0.5,
    slow_query_log: true,
    sql_mode: '',
    'local-infile': null,
  };

  test('spec.config stores numbers, booleans and null as given, and null in a merge patch removes an entry', async () => {
    const mysql = await create(aMysql({ config }));
    assert.deepEqual(mysql.spec.config, config);
    const { sql_mode: _, ...rest } = config;
    assert.deepEqual((await change(mysql, { config: { sql_mode: null } })).spec.config, rest);
  });

  test('spec.config keeps numbers, booleans and null under server-side apply', async () => {
    const name = freshName();
    for (const wanted of [config, { a: 1 }, config, { ...config, slow_query_log: null }]) {
      const applied = await api.send({
        method: 'PATCH',
        path: `${collection()}/${name}`,
        query: { fieldManager: 'kubectl' },
        contentType: 'application/apply-patch+yaml',
        body: aMysql({ config: wanted }, name),
      });
      assert.deepEqual((applied as Mysql).spec.config, wanted);
    }
  });
});

describe('a variable that is fixed when the data is made', () => {
  test("the CRD lets a new Mysql's spec.config set a variable that MySQL fixes when it initializes the data directory, but refuses to add, change or remove it later", async () => {
    for (const name of FIXED) {
      const word = /spec: Invalid value.*spec\.config cannot change .*fixed at initialization/;
      const mysql = await create(aMysql({ config: { [name]: '1', max_connections: '5' } }));
      await assertRefused(change(mysql, { config: { [name]: '2' } }), word);
      await assertRefused(change(mysql, { config: { [name]: null } }), word);
      await assertRefused(change(mysql, { config: null }), word);
      await assertRefused(change(mysql, { config: { [name]: 2 } }), word);
      await assertRefused(change(mysql, { config: { [name]: true } }), new RegExp(name));
      await change(mysql, { config: { [name]: 1 } });
      await change(mysql, { size: 5, config: { max_connections: '6' } });
      await assertRefused(change(await create(aMysql()), { config: { [name]: '1' } }), word);
    }
  });
});

describe('a default can be written down and removed again', () => {
  for (const [name, value, image = 'mysql:8.4'] of [
    ['lower_case_table_names', 0],
    ['innodb_page_size', 16_384],
    ['innodb_page_size', '16K'],
    ['innodb_data_file_path', 'ibdata1:12M:autoextend'],
    ['innodb_undo_tablespaces', '2'],
    ['innodb_undo_tablespaces', 0, 'mysql:5.7'],
  ] as const)
    test(`the CRD lets an existing Mysql add ${name}: ${value} to spec.config and remove it, because that is this immutable variable's default`, async () => {
      const mysql = await create(aMysql({ image }));
      await change(mysql, { config: { [name]: value } });
      await assertRefused(change(mysql, { config: { [name]: 1 } }), /fixed at initialization/);
      await change(mysql, { config: null });
    });

  test('the CRD refuses to set the immutable innodb_undo_tablespaces to 2 on an existing MySQL 5.7, because 2 is the default only in later versions', async () => {
    const mysql = await create(aMysql({ image: 'mysql:5.7' }));
    await assertRefused(change(mysql, { config: { innodb_undo_tablespaces: 2 } }), /fixed at/);
  });

  test('the CRD lets an existing Mysql set spec.storage.storageClassName to the default StorageClass that it already uses, and unset it, but refuses any other class', async () => {
    const mysql = await create(aMysql({ paused: true }));
    await setStatus(mysql, { defaultStorageClassName: 'standard' });
    for (const storageClassName of ['standard', null]) {
      for (const other of ['fast', ''])
        await assertRefused(change(mysql, { storage: { storageClassName: other } }), /cannot be changed/);
      await change(mysql, { storage: { storageClassName } });
    }
  });

  test('until a restore has finished, the CRD accepts both edits that get it past a transaction', async () => {
    const gtid = '3e11fa47-71ca-11e1-9e33-c80aa9429562:23';
    const restore = { targetTime: '2026-12-17T14:03:00Z' };
    const mysql = await create(aMysql({ paused: true, backup: { store: { bucket: 'backups' } }, restore }));
    await setStatus(mysql, { observedGeneration: 1 });
    await change(mysql, { restore: { skipGtids: `${gtid}:40-42,${gtid.replace(':', ':tag:')}` } });
    await change(mysql, { restore: { targetTime: null, beforeGtid: gtid } });
    await assertRefused(change(mysql, { restore: { skipGtids: '23' } }), /must be a GTID set/);
    await assertRefused(
      change(mysql, { restore: { beforeGtid: null, backup: 'one' } }),
      /replays no binary log/,
    );
  });

  test('after a restore has finished, the CRD refuses edits to spec.restore, except those that just spell out or remove a default value', async () => {
    const store = { bucket: 'backups' };
    const mysql = await create(aMysql({ paused: true, backup: { store }, restore: {} }));
    await setStatus(mysql, { bootstrap: { member: 'a-0', executed: '', at: '2026-12-17T14:03:00Z' } });
    const { name } = mysql.metadata;
    await change(mysql, { restore: { name, store: { ...store, provider: 's3' }, allowMissingRows: false } });
    await change(mysql, { restore: { name: null, store: null, allowMissingRows: null } });
    for (const restore of [
      { namespace: 'other' },
      { backup: 'other' },
      { targetTime: '2026-12-17T14:03:00Z' },
      { beforeGtid: '3e11fa47-71ca-11e1-9e33-c80aa9429562:23' },
      { allowMissingRows: true },
      { skipGtids: '3e11fa47-71ca-11e1-9e33-c80aa9429562:23' },
      { server: { host: 'old.invalid', credentialsSecret: 'old' } },
      { store: { bucket: 'other' } },
      { store: { ...store, prefix: 'other' } },
      { store: { ...store, endpoint: 'https://a.invalid' } },
    ])
      await assertRefused(change(mysql, { restore }), /without data/);
    await change(mysql, { backup: { store: { bucket: 'other' } } });
  });
});

describe('a quantity', () => {
  const requesting = (requests: object) => ({ resources: { requests } });
  const volumes = (size: string) => [
    { storage: { size } },
    { storage: { maxSize: size } },
    { backup: { store: { bucket: 'backups' }, storage: { size } } },
  ];

  for (const [amount, words] of [
    ['2GB', /is not a quantity: write 2Gi/],
    ['2gi', /is not a quantity: write 2Gi/],
    ['1.5 GiB', /is not a quantity: write 1\.5Gi/],
    ['1,5Gi', /is not a quantity: write a size such as 2Gi/],
    ['2048m', /thousandths of a byte: write 2048Mi/],
  ] as const)
    test(`the CRD refuses ${amount} as an amount of memory or storage, and its error message suggests a valid quantity`, async () => {
      const mysql = await create(aMysql(requesting({ memory: '2Gi' })));
      const amounts = ['memory', 'ephemeral-storage'].map((name) => requesting({ [name]: amount }));
      for (const spec of [...amounts, ...volumes(amount)]) await assertRefused(change(mysql, spec), words);
      await assertRefused(change(mysql, requesting({ 'hugepages-2Mi': amount })), /as in 512Mi or 2Gi/);
    });

  test('the CRD refuses a misspelled memory unit in every resources field of a new Mysql, from Kubernetes 1.30 on', async () => {
    for (const kind of ['requests', 'limits']) {
      const wrong = { resources: { [kind]: { memory: '2GB' } } };
      const nested = ['agent', 'metrics', 'pooler', 'jobPodTemplate'].map((field) => ({ [field]: wrong }));
      for (const spec of [wrong, ...nested])
        await assertRefused(create(aMysql(spec)), new RegExp(`resources\\.${kind}.*memory .*write 2Gi`));
    }
  });

  test('the CRD refuses a CPU quantity with a unit such as M or Mi', async () => {
    const mysql = await create(aMysql(requesting({ cpu: 1 })));
    for (const cpu of ['500M', '500Mi', '2 cores'])
      await assertRefused(change(mysql, requesting({ cpu })), /as in 2 or 500m/);
  });

  test('the CRD accepts a memory quantity in each form that Kubernetes prints', async () => {
    const mysql = await create(aMysql(requesting({ cpu: '0.5', 'example.com/device': 1 })));
    for (const memory of [2 ** 31, '2147483648', '2G', '1.5Gi', '2e9', '1288490188800m'])
      await change(mysql, requesting({ memory, cpu: '500m' }));
  });
});

describe('a preferred primary', () => {
  test('the CRD requires the member ordinal in spec.primary to be below spec.size, unless the Mysql is hibernated with size 0', async () => {
    await assertRefused(create(aMysql({ primary: 3 })), /spec\.primary must be below spec\.size/);
    const mysql = await create(aMysql({ primary: 2 }));
    await assertRefused(change(mysql, { size: 2 }), /spec\.primary must be below spec\.size/);
    // A hibernated Mysql keeps its preferred primary.
    assert.equal((await change(mysql, { size: 0 })).spec.primary, 2);
  });
});

describe('a namespaceSelector', () => {
  test('a namespaceSelector in spec.sharing needs values for In and NotIn, and takes none for other operators', async () => {
    const selecting = (operator: string, values?: string[]) =>
      create(
        aMysql({ sharing: { namespaceSelector: { matchExpressions: [{ key: 'team', operator, values }] } } }),
      );
    await selecting('In', ['a']);
    await selecting('Exists');
    await assertRefused(selecting('NotIn'), /In and NotIn need values/);
    await assertRefused(selecting('DoesNotExist', ['a']), /take none/);
  });
});

describe('the sample', () => {
  for (const sample of ['mysql-sample', 'mysql-seed', 'mysql-backup', 'mysql-restore']) {
    test(`the CRD accepts the sample ${sample}.yaml as it is`, async () => {
      const text = readFileSync(new URL(`../../crds/samples/${sample}.yaml`, import.meta.url), 'utf8');
      const wanted = parseAllDocuments(text).at(-1)?.toJS() as Mysql;
      const made = await create({ ...wanted, metadata: { name: sample } });
      assert.equal(made.spec.image, wanted.spec.image);
      assert.equal(made.spec.size, 3);
    });
  }
});

describe('a Mysql with every field of the reference', () => {
  test('a Mysql with storage, resources, config and podTemplate settings is stored without losing a field', async () => {
    const spec = {
      size: 1,
      image: 'mysql:8.4',
      storage: { size: '20Gi', storageClassName: 'fast', whenDeleted: 'Delete' },
      resources: { requests: { cpu: '500m', memory: '1Gi' }, limits: { memory: '2Gi' } },
      config: { max_connections: '500' },
      credentialsSecret: 'mine',
      paused: true,
      primary: 0,
      podTemplate: {
        labels: { team: 'shop' },
        annotations: { note: 'x' },
        nodeSelector: { disk: 'ssd' },
        affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } },
        tolerations: [{ key: 'db', operator: 'Exists' }],
        topologySpreadConstraints: [
          { maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'ScheduleAnyway', labelSelector: {} },
        ],
        priorityClassName: 'high',
        imagePullSecrets: [{ name: 'registry' }],
        serviceAccountName: 'db',
      },
    };
    assert.deepEqual((await create(aMysql(spec))).spec, spec);
  });
});
