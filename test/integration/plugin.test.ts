/** Runs the bundled `kubectl mysql` plugin from the PATH against an API server, as a user would. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { ANNOTATION, API_VERSION, selectorLabels } from '../../src/api/object-names-labels-and-ports.ts';
import { archive } from '../../src/backup/archiver/run.ts';
import { formatArchiverStatus } from '../../src/backup/status/archiver-status.ts';
import { issueTlsCertificate } from '../../src/controller/certificate-issuer.ts';
import { reconcile } from '../../src/controller/reconcile.ts';
import { simulatedArchiverPorts } from '../../src/dev/fakes/archiver-binlog-source.ts';
import { type Interception, serveApi } from '../../src/dev/fakes/kubernetes/index.ts';
import { modelledTenants } from '../../src/dev/fakes/mysql/index.ts';
import { aDatabase, aNamespace } from '../support/databases.ts';
import { eventually } from '../support/eventually.ts';
import { requiresKubectl } from '../support/requires.ts';
import { aConvergedStage, aStage, REF, type Stage, signal } from '../support/stage.ts';
import { applyMysql, editObject } from '../support/user-actions.ts';

const run = promisify(execFile);
const root = new URL('../..', import.meta.url).pathname;
const withoutKubectl = requiresKubectl();

describe('kubectl mysql', { skip: withoutKubectl }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'plugin-'));
  let stage: Stage;
  let api: Awaited<ReturnType<typeof serveApi>>;
  let answer: (path: string) => Interception | undefined = () => undefined;
  before(async () => {
    await run(process.execPath, [join(root, 'src/tools/build/kubectl-plugin-command.ts')]);
    stage = await aConvergedStage({ users: [{ name: 'app' }] });
    api = await serveApi(stage.cluster.api, { intercept: ({ path }) => answer(path) });
  });
  after(async () => {
    await api?.close();
    await stage?.[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });

  const type = async (command: string, ...args: readonly string[]) => {
    const PATH = [join(root, 'dist/plugin'), process.env.PATH].join(delimiter);
    const env = { ...process.env, PATH, KUBECONFIG: api.kubeconfig, NO_COLOR: '1' };
    return run(command, args, { env, cwd: folder }).then(
      ({ stdout }) => ({ code: 0, output: stdout }),
      ({ code, stdout, stderr }) => ({ code, output: stdout + stderr }),
    );
  };
  const mysql = (...args: readonly string[]) => type('kubectl', 'mysql', ...args);
  /** Resolves when the API server next gets a request for a matching path. */
  const asked = (path: RegExp) =>
    new Promise<void>((resolve) => {
      answer = (each) => {
        if (path.test(each)) resolve();
        return undefined;
      };
    });
  const forbidden = (resource: string) => (path: string) =>
    path.endsWith(`/${resource}`)
      ? {
          status: 403,
          body: {
            apiVersion: 'v1',
            kind: 'Status',
            status: 'Failure',
            reason: 'Forbidden',
            message: `${resource} is forbidden: User "eve" cannot list resource "${resource}" in API group "" in the namespace "default"`,
          },
        }
      : undefined;

  test('kubectl mysql check lists what a Mysql lacks for production, with remedies', async (context) => {
    // The embedded cluster has no nodes, so the test fakes a pod list in which all pods run on the same node.
    const items = ['db-0', 'db-1', 'db-2', 'db-doorbell-x'].map((name) => ({
      metadata: { name },
      spec: { nodeName: 'only', containers: [] },
    }));
    const body = { apiVersion: 'v1', kind: 'PodList', items };
    answer = (path) => (path.endsWith('/pods') ? { status: 200, body } : undefined);
    context.after(() => {
      answer = () => undefined;
    });
    const { code, output } = await mysql('check', 'db');
    assert.equal(code, 1, output);
    assert.match(output, /^no +memory-limit .* Set spec\.resources\.limits\.memory/m);
    assert.match(output, /^no +nodes +the node only has 3 of 3 members/m);
    assert.match(output, /^no +alerts .* Apply mysql-operator-monitoring\.yaml/m);
  });

  test('kubectl mysql check reports a result as unknown when RBAC forbids listing the pods', async (context) => {
    answer = forbidden('pods');
    context.after(() => {
      answer = () => undefined;
    });
    const findings: { check: string }[] = JSON.parse((await mysql('check', 'db', '-o', 'json')).output);
    assert.deepEqual(
      findings.find(({ check }) => check === 'nodes'),
      {
        check: 'nodes',
        result: 'unknown',
        message: 'you may not list resource pods',
        remedy: 'Check again as someone who can list pods',
      },
    );
  });

  test('kubectl mysql status omits the Events of an earlier Mysql with the same name', async () => {
    const involvedObject = { kind: 'Mysql', namespace: 'default', name: 'db', uid: 'earlier' };
    const event = { apiVersion: 'v1', kind: 'Event', metadata: { name: 'earlier' }, involvedObject };
    stage.cluster.applyYaml(
      JSON.stringify({ ...event, reason: 'QuorumLost', lastTimestamp: '2100-01-01T00:00:00Z' }),
    );
    const { output } = await mysql('status', 'db');
    assert.match(output, / PrimaryChanged /);
    assert.doesNotMatch(output, /QuorumLost/);
  });

  test('kubectl mysql status shows the state and members of a Mysql, and suggests the next command', async () => {
    const { output } = await mysql('status', 'db');
    assert.match(output, /^db {2}Healthy\n3 members are ONLINE/);
    assert.match(output, /^db-0 +primary +ONLINE/m);
    assert.match(output, /Secret db-app\./);
    assert.match(output, /Next: {2}kubectl mysql connect db\n$/);
    const [first] = JSON.parse((await mysql('status', '-o', 'json')).output);
    assert.deepEqual([first.name, first.state, first.next], ['db', 'Healthy', 'kubectl mysql connect db']);
    assert.match(output, /^There are no backups/m);
    assert.doesNotMatch(output, /MysqlDatabases/);
  });

  test('kubectl mysql status lists one namespace, or all with -A, and its suggested commands keep the namespace and context', async () => {
    stage.cluster.applyYaml('{ apiVersion: v1, kind: Namespace, metadata: { name: web } }');
    applyMysql(stage.cluster, { namespace: 'web', name: 'blog' }, { size: 1, image: 'mysql:8.4' });
    assert.doesNotMatch((await mysql('status')).output, /NAMESPACE|blog/);
    assert.match((await mysql('status', '-A')).output, /^NAMESPACE[\s\S]*^web +blog/m);
    const all = JSON.parse((await mysql('status', '-A', '-o', 'json')).output);
    assert.deepEqual(
      all.map(({ next }: { next: string }) => next),
      ['kubectl mysql connect db -n default', 'kubectl mysql check -n web'],
    );
    const there = ['-n', 'default', '--context', 'embedded'];
    const { output } = await mysql('status', 'db', ...there);
    assert.match(output, /Next: {2}kubectl mysql connect db -n default --context=embedded\n$/);
  });

  test('kubectl mysql status writes a long output to a pipe in full, and exits quietly when the pipe closes early', async () => {
    const one = stage.live('Mysql');
    const list = { apiVersion: API_VERSION, kind: 'MysqlList', metadata: { resourceVersion: '1' } };
    const items = Array.from({ length: 500 }, (_, index) => ({
      ...one,
      metadata: { ...one.metadata, name: `db-${index}` },
    }));
    answer = (path) => (path.endsWith('/mysqls') ? { status: 200, body: { ...list, items } } : undefined);
    const whole = await type('sh', '-c', 'kubectl mysql status -o json | cat');
    const head = await type('sh', '-c', 'kubectl mysql status -o json 2>&1 | head -n 1');
    answer = () => undefined;
    assert.equal(JSON.parse(whole.output).length, items.length);
    assert.equal(head.output, '[\n');
  });

  test("kubectl mysql times out when the kubeconfig's credential plugin hangs", async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const login = {
      apiVersion: 'client.authentication.k8s.io/v1',
      command: process.execPath,
      args: ['-e', `require('node:net').connect(${port}, '127.0.0.1')`],
      interactiveMode: 'Never',
    };
    // The URL must be HTTPS, because kubectl runs a credential plugin only then.
    const config = readFileSync(api.kubeconfig, 'utf8')
      .replace('http:', 'https:')
      .replace('user: {}', `user: { exec: ${JSON.stringify(login)} }`);
    writeFileSync(join(folder, 'login.yaml'), config);
    const began = once(server, 'connection') as Promise<[Socket]>;
    const { code, output } = await mysql('status', '--kubeconfig=login.yaml');
    const [socket] = await began;
    assert.equal(socket.readyState, 'open', 'it still hangs');
    assert.deepEqual([code, /^no answer within/.test(output)], [1, true], output);
    socket.destroy();
    server.close();
  });

  test('kubectl mysql status still shows the members when RBAC forbids listing Events, and names the missing permission', async () => {
    answer = forbidden('events');
    const { code, output } = await mysql('status', 'db');
    answer = () => undefined;
    assert.equal(code, 0);
    assert.match(output, /No Events: you may not list resource events/);
    assert.match(output, /^db-0 +primary/m);
  });

  test('kubectl mysql status shows the MysqlSources and MysqlDatabases that are not Ready, or that it may not list them', async () => {
    await using own = await aConvergedStage({
      config: { binlog_row_metadata: 'FULL' },
      users: [
        { name: 'event_source', grants: [{ privileges: ['REPLICATION SLAVE', 'REFERENCES'], level: '*.*' }] },
      ],
    });
    const source = (path: string, of: string) => {
      const [namespace, name] = path.split('/');
      const spec = { mysql: { name: of }, tables: ['shop.orders'], sink: { uri: 'http://sink.invalid/' } };
      return { apiVersion: API_VERSION, kind: 'MysqlSource', metadata: { namespace, name }, spec };
    };
    const others = [aNamespace('web'), source('web/far', 'db'), source('default/other', 'blog')];
    for (const object of [...others, source('default/changes', 'db'), aDatabase('default/orders')])
      own.cluster.applyYaml(JSON.stringify(object));
    let intercepted: typeof answer = () => undefined;
    const served = await serveApi(own.cluster.api, { intercept: ({ path }) => intercepted(path) });
    const status = async (...args: string[]) =>
      (await mysql('status', ...args, '--kubeconfig', served.kubeconfig)).output;
    try {
      assert.match(
        await status('db'),
        /^MysqlSources: 0 of 1 Ready\.\n {2}default\/changes: NotReconciled$/m,
      );
      assert.match(await status('-A'), /Not Ready: 1 MysqlDatabase and 1 MysqlSource\.$/m);
      assert.deepEqual(JSON.parse(await status('db', '-o', 'json')).sources, {
        count: 1,
        notReady: [{ namespace: 'default', name: 'changes', reason: 'NotReconciled' }],
      });
      intercepted = forbidden('mysqlsources');
      assert.match(await status('db'), /^db-0 +primary.*^MysqlSources: not shown: you may not list/ms);
    } finally {
      await served.close();
    }
  });

  test('kubectl mysql answers a wrong name, command or option with a helpful message and no stack trace', async () => {
    for (const [args, words] of [
      [['status', 'nobody'], /"nobody" not found in namespace default$/m],
      [['backup', 'db'], /db has no spec\.backup: kubectl explain/],
      [['backup', 'nobody'], /"nobody" not found/],
      [['report', 'nobody'], /"nobody" not found/],
      [['primary', 'db', 'other-1'], /as in kubectl mysql primary/],
      [['frobnicate'], /--help lists them/],
      [['status', '--colour'], /--help lists what there is/],
    ] as const) {
      const { code, output } = await mysql(...args);
      assert.equal(code, 1, args.join(' '));
      assert.match(output, words);
      assert.doesNotMatch(output, /\n {4}at /);
    }
  });

  test('a not-found error of kubectl mysql names the namespace from -n, or else that of the context', async () => {
    stage.cluster.applyYaml('{apiVersion: v1, kind: Namespace, metadata: {name: shop}}');
    const kubeconfig = join(folder, 'shop.kubeconfig');
    writeFileSync(kubeconfig, readFileSync(api.kubeconfig));
    await type(
      'kubectl',
      '--kubeconfig',
      kubeconfig,
      'config',
      'set-context',
      '--current',
      '--namespace=shop',
    );
    for (const option of ['--namespace=shop', `--kubeconfig=${kubeconfig}`])
      assert.match((await mysql('status', 'db', option)).output, /"db" not found in namespace shop$/m);
  });

  test('kubectl mysql report writes an archive that contains no password or key from a Secret', async () => {
    assert.match((await mysql('report')).output, /\.tar\.gz has objects/);
    const [file = '', ...others] = readdirSync(folder).filter((name) => name.endsWith('.gz'));
    assert.deepEqual(others, []);
    const content = gunzipSync(readFileSync(join(folder, file))).toString();
    assert.match(content, /kind: Mysql/);
    const { api: live } = stage.cluster;
    const values = live
      .list(live.kindOf('v1', 'Secret'))
      .flatMap(({ data }) => Object.entries(data as Readonly<Record<string, string>>))
      .filter(([key]) => /password|\.key$|uri$/.test(key))
      .map(([, value]) => value);
    assert.ok(values.length > 3);
    for (const value of values) {
      assert.ok(!content.includes(value));
      assert.ok(!content.includes(Buffer.from(value, 'base64').toString()));
    }
  });

  test('when kubectl prints something other than the expected JSON, the kubectl mysql plugin quotes that output in its error', async () => {
    writeFileSync(join(folder, 'kubectl'), '#!/bin/sh\necho Welcome\n', { mode: 0o755 });
    const { code, output } = await type('sh', '-c', 'PATH=$PWD:$PATH; kubectl-mysql status');
    rmSync(join(folder, 'kubectl'));
    assert.deepEqual([code, output], [1, 'kubectl get mysql gave no JSON, but: Welcome\n']);
  });

  test('kubectl mysql restore waits until the last writes are archived, and then until the new Mysql is Ready', async () => {
    const { cluster, ports } = stage;
    Object.assign(ports, { ownImage: async () => 'operator:1' });
    const stringData = { AWS_ACCESS_KEY_ID: 'me', AWS_SECRET_ACCESS_KEY: 'secret' };
    cluster.applyYaml(
      JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 's3' }, stringData }),
    );
    const networkPolicy = { clients: [{ podSelector: { matchLabels: { app: 'shop' } } }] };
    stage.apply({ backup: { store: { bucket: 'backups', credentialsSecret: 's3' } }, networkPolicy });
    await stage.converged();
    await archive(
      REF,
      { ...simulatedArchiverPorts(cluster), ...ports, notify: async () => undefined },
      signal(),
    );
    const conditionsOf = (name: string): Readonly<Record<string, string>> =>
      Object.fromEntries(
        (stage.live('Mysql', name)?.status?.conditions ?? []).map(
          ({ type: condition, status, reason }: Record<string, string>) => [condition, `${status} ${reason}`],
        ),
      );
    const until = async (name: string, condition: string, wanted: string) => {
      for (let reconciles = 0; conditionsOf(name)[condition] !== wanted; reconciles += 1) {
        assert.ok(reconciles < 200, JSON.stringify(conditionsOf(name)));
        stage.advance(500);
        await reconcile({ ...REF, name }, ports, signal());
        cluster.settle();
      }
    };
    await until('db', 'Protected', 'True Fresh');

    const looks = /cronjobs\/db-backup$|mysqls\/copy$/;
    const isLooking = asked(looks);
    const restored = mysql('restore', 'db', 'copy');
    await Promise.race([isLooking, restored]);
    await Promise.race([asked(looks), restored]);
    assert.equal(stage.live('Mysql', 'copy'), undefined);
    const now = new Date(Date.now() + 60_000).toISOString();
    const record = formatArchiverStatus({ history: '', since: '', last: now, gtids: '', at: now });
    const annotations = { [ANNOTATION.archived]: record };
    editObject(cluster, 'batch/v1', 'CronJob', { ...REF, name: 'db-backup' }, { metadata: { annotations } });
    await Promise.race([asked(/mysqls\/copy$/), restored]);

    await until('copy', 'Ready', 'False Starting');
    for (const _ of ['sees it', 'waits on']) await Promise.race([asked(/mysqls\/copy$/), restored]);
    await until('copy', 'Ready', 'True Healthy');
    const { code, output } = await restored;
    assert.deepEqual([code, output], [0, 'copy has the data. Look at them: kubectl mysql connect copy\n']);
    assert.deepEqual(stage.live('Mysql', 'copy').spec.networkPolicy, networkPolicy);
  });

  test('kubectl mysql restore gives the copy a spread constraint that selects its own members', async () => {
    const spreading = (name: string) => ({
      topologySpreadConstraints: [{ maxSkew: 1, labelSelector: { matchLabels: selectorLabels(name) } }],
    });
    const backup = { store: { bucket: 'backups', credentialsSecret: 's3' } };
    const spec = { size: 3, image: 'mysql:8.4', backup, podTemplate: spreading('zoned') };
    applyMysql(stage.cluster, { ...REF, name: 'zoned' }, spec);
    const isWaiting = asked(/mysqls\/zoned-copy$/);
    const restored = mysql('restore', 'zoned', 'zoned-copy');
    await Promise.race([isWaiting, restored]);
    const { podTemplate } = stage.live('Mysql', 'zoned-copy').spec;
    await type('kubectl', 'delete', 'mysql', 'zoned', 'zoned-copy');
    await restored;
    assert.deepEqual(podTemplate, spreading('zoned-copy'));
  });

  test('when a leftover volume claim has the name that a restored Mysql needs, kubectl mysql restore fails and prints working commands to delete the claim and that Mysql', async () => {
    const { cluster, ports } = stage;
    const backup = { store: { bucket: 'backups', credentialsSecret: 's3' } };
    applyMysql(cluster, { ...REF, name: 'source' }, { size: 1, image: 'mysql:8.4', backup });
    const metadata = { name: 'data-again-0', labels: selectorLabels('again') };
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    cluster.applyYaml(JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec }));
    const isWaiting = asked(/mysqls\/again$/);
    const refused = mysql('restore', 'source', 'again');
    await Promise.race([isWaiting, refused]);
    await reconcile({ ...REF, name: 'again' }, ports, signal());
    const { code, output } = await refused;
    await type('kubectl', 'delete', 'mysql', 'source');
    assert.equal(code, 1);
    assert.match(output, /data-again-0 may hold data/);

    for (const command of output.match(/(?<=^ {2})kubectl delete .*/gm) ?? [])
      await type('sh', '-c', command);
    const claims = ['data-again-0', 'data-db-0'].filter((name) => stage.live('PersistentVolumeClaim', name));
    assert.deepEqual([stage.live('Mysql', 'again'), claims], [undefined, ['data-db-0']]);
  });

  test('in a full outage, kubectl mysql status states the cause once, and suggests the log of the unresponsive member', async () => {
    const { model } = stage.cluster;
    for (const ordinal of [0, 1, 2]) model.kill(stage.server(ordinal));
    model.hang(stage.server(1));
    await stage.converged();
    const { output } = await mysql('status', 'db');
    assert.match(output, /^db {2}FullOutage/);
    const [, cause = ''] = output.split('\n');
    assert.match(cause, /db-1 does not answer/);
    assert.equal(output.split(cause).length, 2, output);
    assert.match(output, /^db-1 .*Unanswering +8\.4\.0 +0% \(binlogs 0%\) +its pod runs, but mysqld does/m);
    assert.match(output, /Next: {2}kubectl logs db-1 -c mysqld\n$/);
    model.hang(stage.server(1), false);
    await stage.converged();
  });

  test('kubectl mysql status ends a suggested rebuild command with the namespace and a warning that it erases data', async () => {
    const { model } = stage.cluster;
    model.writeErrant(stage.server(2));
    model.kill(stage.server(2));
    await stage.converged();
    const { output } = await mysql('status', 'db', '-n', 'default');
    assert.match(output, /rebuild=db-2 -n default {4}# first save what only db-2 has: this erases it\n$/);
  });

  test("kubectl mysql status shows a Mysql's MysqlDatabases, and says when it cannot list them all because of RBAC or a missing CRD", async (t) => {
    const spec = { size: 1, sharing: { namespaces: ['a'] } };
    await using site = await aConvergedStage(spec);
    Object.assign(site.ports, { tenants: modelledTenants() });
    site.cluster.applyAll([
      aNamespace('a'),
      aNamespace('b'),
      ...['default/own', 'a/shop', 'b/stranger'].map((path) => aDatabase(path)),
      aDatabase('a/unrelated', { mysql: { name: 'db' } }),
    ]);
    await site.converged();
    let refuse: typeof answer = () => undefined;
    const own = await serveApi(site.cluster.api, { intercept: ({ path }) => refuse(path) });
    t.after(() => own.close());
    const plugin = async (...args: string[]) => (await mysql(...args, '--kubeconfig', own.kubeconfig)).output;
    const status = (...args: string[]) => plugin('status', 'db', ...args);

    assert.match(await status(), /^MysqlDatabases: 2 of 3 Ready\.\n {2}b\/stranger: NotShared\nAn app/m);
    assert.deepEqual(JSON.parse(await status('-o', 'json')).databases, {
      count: 3,
      admitted: 2,
      notReady: [{ namespace: 'b', name: 'stranger', reason: 'NotShared' }],
      pending: false,
    });
    const [file = ''] = (await plugin('report', 'db')).split(' ');
    const report = gunzipSync(readFileSync(join(folder, file))).toString();
    assert.match(report, /"name": "shop"/);
    assert.doesNotMatch(report, /unrelated/);

    site.apply({ size: 1, paused: true });
    await site.converged();
    assert.match(await status(), /^Locks or changes for MysqlDatabases still wait/m);

    refuse = (path) => (path.includes('/namespaces/') ? undefined : forbidden('mysqldatabases')(path));
    assert.match(await status(), /1 admitted, 1 visible: you may not list .* in all namespaces\./);
    refuse = forbidden('mysqldatabases');
    assert.match(await status(), /1 admitted, 0 visible: you may not list resource mysqldatabases\./);
    refuse = () => undefined;

    assert.match(await plugin('check'), /^ok +the definition of MysqlDatabase/m);
    await type('kubectl', '--kubeconfig', own.kubeconfig, 'delete', 'crd', 'mysqldatabases.example.com');
    const missing = /the CRD mysqldatabases\.example\.com is not installed/;
    // Run `status` both before and after `check`, because `check` makes kubectl refresh its API discovery
    // cache.
    const outputs = [await status(), await plugin('check'), await status()] as const;
    for (const output of outputs) assert.match(output, missing);
    assert.match(outputs[1], /^note +the definition of MysqlDatabase/m);
  });

  test('kubectl mysql status adds up the connection counts of the pooler pods, or says why they are unknown', async (t) => {
    await using site = await aStage();
    Object.assign(site.ports, { issue: issueTlsCertificate });
    site.apply({ size: 1, pooler: {} });
    await site.converged();
    let intercept: typeof answer = () => undefined;
    const report = {
      clients: 5,
      serverConnections: 2,
      maxServerConnections: 30,
      handovers: 0,
      waitTimeouts: 0,
    };
    const commands: string[] = [];
    const own = await serveApi(site.cluster.api, {
      intercept: ({ path }) => intercept(path),
      exec: ({ container, command }) => {
        commands.push(`${container}: ${command.join(' ')}`);
        const stdout = Readable.from([
          Buffer.from(JSON.stringify({ ...report, waiting: {}, pinned: { lock: 1 } })),
        ]);
        const ended = once(stdout, 'end').then(() => 0);
        return { stdin: new PassThrough(), stdout, stderr: Readable.from([]), ended, kill: () => undefined };
      },
    });
    t.after(() => own.close());
    const status = async (...args: string[]) => {
      const { code, output } = await mysql('status', 'db', ...args, '--kubeconfig', own.kubeconfig);
      assert.equal(code, 0, output);
      return output;
    };

    assert.match(
      await status(),
      /^Pooler: .*\n {2}Clients: 10\. Server connections: 4 of 60\.\n {2}Pinned: 2 \(lock: /m,
    );
    assert.deepEqual(new Set(commands), new Set(['pooler: node /app/pooler.cjs --status']));
    assert.partialDeepStrictEqual(JSON.parse(await status('-o', 'json')), {
      pooler: { reason: 'Serving' },
      poolerUsage: { pods: 2, clients: 10, pinned: { lock: 2 } },
    });

    intercept = forbidden('pods');
    assert.match(await status(), /^ {2}Its clients are unknown: you may not list resource pods\.$/m);
    const podOf = (container: string) => ({
      metadata: { namespace: 'default', name: 'gone' },
      spec: { containers: [{ name: container }] },
      status: { phase: 'Running' },
    });
    for (const [container, why] of [
      ['router', /unknown: a pod of an earlier release has no numbers/],
      ['pooler', /unknown: pods "gone" not found/],
    ] as const) {
      const body = { apiVersion: 'v1', kind: 'PodList', items: [podOf(container)] };
      intercept = (path) => (path.endsWith('/pods') ? { status: 200, body } : undefined);
      assert.match(await status(), why);
    }
  });

  test('kubectl mysql status names the user who keeps a Mysql awake, and connect wakes a sleeping Mysql first', async () => {
    await using sleeper = await aConvergedStage();
    Object.assign(sleeper.ports, { ownImage: async () => 'operator:1' });
    sleeper.apply({ sleep: { afterIdle: '1m' } });
    await sleeper.converged();
    const own = await serveApi(sleeper.cluster.api);
    try {
      const plugin = (...args: string[]) => mysql(...args, 'db', '--kubeconfig', own.kubeconfig);
      sleeper.cluster.clients.connect(REF, 'app').close();
      await sleeper.converged();
      assert.match((await plugin('status')).output, /Kept awake by: user app/);
      sleeper.advance(60_000);
      await sleeper.converged();
      assert.match((await plugin('status')).output, /^db {2}Asleep$/m);
      const connecting = plugin('connect');
      await eventually('it is awake', 60, async () => (await sleeper.converged()).state === 'Healthy');
      assert.match(
        (await connecting).output,
        /db is asleep: waking it.*connecting to db-0.*with simulated servers/s,
      );
    } finally {
      await own.close();
    }
  });
});
