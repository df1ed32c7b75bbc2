/**
 * Follows "A separate Deployment" of docs/user/metrics.md as a reader would, using its YAML blocks unchanged,
 * with real members and a real exporter. `MYSQLD_EXPORTER` names the exporter's binary.
 */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import type { Deployment } from 'kubernetes-types/apps/v1.d.ts';
import type { ConfigMap, Pod, Secret, Service } from 'kubernetes-types/core/v1.d.ts';
import { parseAllDocuments } from 'yaml';
import type { Mysql } from '../../../src/api/mysql.ts';
import { environmentsOf, filesOf, type JsonObject } from '../../../src/dev/fakes/kubernetes/index.ts';
import { Container, freePorts, LOOPBACK_HOST } from '../../../src/dev/fakes/processes/index.ts';
import { eventually } from '../../support/eventually.ts';
import { requires, requiresKubectl } from '../../support/requires.ts';
import { noMysqld, without } from '../support/installation.ts';
import { type PodMonitor, targetOf } from '../support/pod-monitor.ts';
import { Start } from '../support/start.ts';

const run = promisify(execFile);
const { MYSQLD_EXPORTER = 'mysqld_exporter' } = process.env;

const GUIDE = readFileSync(new URL('../../../docs/user/metrics.md', import.meta.url), 'utf8');
/** The page from that section on, which includes the suggested alerts. */
const PAGE = GUIDE.split('## A separate Deployment')[1] ?? assert.fail('the page lacks that section');
const objects = [...PAGE.matchAll(/^```yaml\n(.*?)^```$/gms)].flatMap(([, block = '']) =>
  parseAllDocuments(block).map((document) => document.toJS() as { readonly kind: string }),
);
const onPage = <T>(kind: string): T =>
  (objects.find((object) => object.kind === kind) ?? assert.fail(`the page has no ${kind}`)) as T;

describe('the exporter of the page on metrics', {
  skip:
    noMysqld ||
    without('attributes of accounts', '8.0.21') ||
    requires(MYSQLD_EXPORTER, '--version') ||
    requiresKubectl(),
}, () => {
  const folder = mkdtempSync(join(tmpdir(), 'exporter-'));
  let start: Start;
  let exporter: Container | undefined;
  let log = '';
  before(() => {
    start = new Start('--no-sample');
  });
  after(async () => {
    await exporter?.kill();
    await start?.end('SIGINT');
    rmSync(folder, { recursive: true });
  });

  async function kubectl(...args: string[]): Promise<string> {
    const { kubeconfig } = await start.reported('kubeconfig');
    return (await run('kubectl', ['--kubeconfig', String(kubeconfig), ...args])).stdout;
  }
  const get = async <T>(...args: string[]): Promise<T> =>
    JSON.parse(await kubectl('get', ...args, '-o', 'json')) as T;

  async function apply(mysql: Mysql): Promise<void> {
    const file = join(folder, 'mysql.json');
    writeFileSync(file, JSON.stringify(mysql));
    await kubectl('apply', '-f', file);
    await kubectl('wait', 'mysql/shop', '--for=condition=Ready', '--timeout=150s');
  }

  /** Returns the pods that the PodMonitor selects. */
  async function members(): Promise<readonly Pod[]> {
    const { matchLabels } = onPage<PodMonitor>('PodMonitor').spec.selector;
    const labels = Object.entries(matchLabels).map((label) => label.join('='));
    return (await get<{ readonly items: readonly Pod[] }>('pods', '-l', labels.join())).items;
  }

  /**
   * Runs the container of the Deployment at this address, with the files and variables that the kubelet would
   * give it.
   */
  function startExporter(address: string, secret: Secret): void {
    const { template } = onPage<Deployment>('Deployment').spec ?? assert.fail();
    const [{ name, args = [], volumeMounts = [] } = assert.fail()] = template.spec?.containers ?? [];
    const [mount = assert.fail()] = volumeMounts;
    const here = (text: string) => text.replaceAll(mount.mountPath, folder);
    const sources = { Secret: secret, ConfigMap: onPage<ConfigMap>('ConfigMap') };
    const files = filesOf(template as JsonObject, (kind) => sources[kind] as JsonObject)[mount.name] ?? {};
    for (const [path, content] of Object.entries(files))
      writeFileSync(join(folder, path), here(content.toString()));
    const environments = environmentsOf(template as JsonObject, '', () => secret as JsonObject);
    if (typeof environments === 'string') assert.fail(environments);
    exporter = new Container({
      command: [MYSQLD_EXPORTER, ...args.map(here), `--web.listen-address=${address}`],
      env: { PATH: process.env.PATH, ...environments[name] },
      log: (text) => {
        log += text;
      },
    });
  }

  test('the documented mysqld_exporter setup scrapes every member and restarts none, also with $ and # in the password', async () => {
    const mysql = onPage<Mysql>('Mysql');
    const { users, ...spec } = mysql.spec;
    await apply({ ...mysql, spec });
    const pods = await members();
    assert.equal(pods.length, spec.size);
    await apply(mysql);

    const password = 'a$HOME#1';
    const chosen = JSON.stringify({ stringData: { 'password.metrics': password } });
    await kubectl('patch', 'secret', 'shop-credentials', '-p', chosen);
    const secret = await eventually('the user has the new password', 90, async () => {
      const found = await get<Secret>('secret', 'shop-metrics');
      return found.data?.password === Buffer.from(password).toString('base64') && found;
    });
    const address = `${LOOPBACK_HOST}:${await freePorts(1)}`;
    startExporter(address, secret);

    const service = onPage<Service>('Service');
    const host = `${service.metadata?.name}.default.svc:${service.spec?.ports?.[0]?.port}`;
    const { data } = await get<Secret>('secret', 'shop-certificate');
    const certificate = new X509Certificate(Buffer.from(data?.['tls.crt'] ?? '', 'base64'));
    for (const pod of pods) {
      const { url, name } = targetOf(onPage('PodMonitor'), pod);
      assert.deepEqual([url.host, name], [host, 'shop']);
      const member = pod.metadata?.name ?? '';
      const target = `${member}.shop-nodes.default.svc`;
      assert.equal(url.searchParams.get('target'), `${target}:3306`);
      assert.ok(certificate.checkHost(target));

      // Use local addresses, because there is no DNS for pods here and each member has its own port.
      url.host = address;
      const sqlPort = await kubectl('exec', member, '--', 'printenv', 'SQL_PORT');
      url.searchParams.set('target', `localhost:${sqlPort.trim()}`);
      const series = await eventually(`${member} answers and has caught up`, 60, async () => {
        const text = await (await fetch(url)).text();
        assert.match(text, /^mysql_up 1$/m, log);
        assert.match(text, /^mysql_perf_schema_transactions_remote_in_applier_queue 0$/m);
        return new Set(text.match(/^mysql_\w+/gm));
      });
      const named = new Set(PAGE.match(/\bmysql_\w+/g));
      assert.deepEqual([...named.difference(series)], []);
    }

    const uidsOf = (all: readonly Pod[]) => all.map((pod) => pod.metadata?.uid);
    assert.deepEqual(uidsOf(await members()), uidsOf(pods));
  });
});
