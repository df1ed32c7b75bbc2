/** Tests the help of `kubectl mysql`, and kubectl's global flags, also against a real API server. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { API_VERSION } from '../../src/api/object-names-labels-and-ports.ts';
import { GLOBAL_FLAGS } from '../../src/plugin/client/global-flags.ts';
import { Kubectl } from '../../src/plugin/client/kubectl.ts';
import { SUBCOMMANDS } from '../../src/plugin/subcommands.ts';
import { aControlPlane, requiresControlPlane } from '../support/control-plane.ts';
import { temporaryFolder } from '../support/folder.ts';
import { exits, runPlugin } from '../support/plugin.ts';
import { requiresKubectl } from '../support/requires.ts';

const printed = async (...args: string[]) => `${(await exits(0, runPlugin(args, ''))).stdout}`;

test("help VERB and VERB --help show only that verb's options and permissions", async () => {
  const help = await printed('help', 'undo');
  assert.equal(await printed('undo', 'db', '--help'), help);
  assert.match(help, /^kubectl mysql undo NAME GTID.*--skip-conflicts.*create pods\/exec/s);
  assert.doesNotMatch(help, /--since|--keep-definers|mysqldump/);
  await exits(1, runPlugin(['help', 'frobnicate'], ''), /there is no verb frobnicate/);
});

test('help and version print the same as --help and --version', async () => {
  const help = await printed('help');
  assert.equal(await printed('--help'), help);
  for (const { usage } of Object.values(SUBCOMMANDS)) assert.ok(help.includes(usage), usage);
  assert.equal(await printed('version'), await printed('--version'));
});

test('as in 0.3.0, --help works beside a word that is no verb, and --version comes before it', async () => {
  for (const word of ['db', 'version']) assert.equal(await printed(word, '--help'), await printed('--help'));
  assert.equal(await printed('status', '--version', '--help'), await printed('--version'));
});

test('the plugin knows each flag that `kubectl options` lists', { skip: requiresKubectl() }, () => {
  const flags = execFileSync('kubectl', ['options'], { encoding: 'utf8' }).match(
    /(?<=^ {4}(-\w, )?--)[\w-]+/gm,
  );
  assert.ok(flags?.includes('as'));
  assert.deepEqual(
    flags?.filter((flag) => !Object.hasOwn(GLOBAL_FLAGS, flag)),
    [],
  );
});

test('the time limit of requests ends a slow request, but no session in a pod', async (context) => {
  using folder = temporaryFolder();
  writeFileSync(join(folder.path, 'kubectl'), '#!/bin/sh\nexec sleep 0.5\n', { mode: 0o755 });
  const { PATH } = process.env;
  process.env.PATH = [folder.path, PATH].join(delimiter);
  context.after(() => Object.assign(process.env, { PATH }));
  const kubectl = new Kubectl({}, 1).inNamespace('web');
  await assert.rejects(kubectl.text(['get', 'pods']), /no answer within 0.001 s/);
  assert.equal(await kubectl.text(['logs', 'db-0'], { deadline: 60_000 }), '');
  assert.equal(await kubectl.exec('db-0', ['mysql']).ended, undefined);
  assert.equal(await kubectl.attached('db-0', ['mysql']), 0);
});

describe('the plugin on a real API server', { skip: requiresKubectl() || requiresControlPlane() }, () => {
  const stack = new AsyncDisposableStack();
  let kubeconfig: string;
  let cache: string;
  const options = () => [`--kubeconfig=${kubeconfig}`, `--cache-dir=${cache}`];
  const plugin = (...args: string[]) => runPlugin([...options(), ...args], '');
  before(async () => {
    kubeconfig = stack.use(await aControlPlane()).kubeconfig;
    cache = stack.use(temporaryFolder()).path;
    const kubectl = (command: string, input = '') =>
      execFileSync('kubectl', [...options(), ...command.split(' ')], { input });
    const spec = { size: 1, image: 'mysql:8.4' };
    const mysql = { apiVersion: API_VERSION, kind: 'Mysql', metadata: { name: 'db' }, spec };
    const status = { primary: 'db-0', members: [{ name: 'db-0', state: 'ONLINE' }] };
    kubectl('create -f -', JSON.stringify(mysql));
    kubectl(`patch mysql db --subresource=status --type=merge -p ${JSON.stringify({ status })}`);
    // The pod is on no node, so the API server ends an exec itself, once it has authorized it.
    kubectl('run db-0 --image=none --overrides={"spec":{"containers":[{"name":"mysqld","image":"none"}]}}');
    kubectl('create role reader --verb=get,list --resource=mysqls,pods');
    kubectl('create rolebinding reader --role=reader --group=readers');
  });
  after(() => stack.disposeAsync());
  const READER = ['--as', 'eve', '--as-uid=7', '--as-group=readers', '--as-group', 'others'];

  test('--as and --as-group decide what the plugin may read, and status needs only the Mysql', async () => {
    await exits(1, plugin('status', 'db', '--as=eve'), /you may not get resource mysqls/);
    await exits(0, plugin('status', 'db', ...READER), /^db-0 .*Next: .* --as=eve --as-group=readers/ms);
    await exits(0, plugin('status', ...READER), /^db /m);
  });

  test('--as also applies to exec, and connect does not claim a connection that fails', async () => {
    for (const verb of ['connect', 'slow-log']) {
      await exits(1, plugin(verb, 'db'), /does not have a host assigned/);
      const { said } = await exits(
        1,
        plugin(verb, 'db', ...READER),
        /(cannot|may not) \w+ resource "?pods\/exec/,
      );
      assert.doesNotMatch(said, /connected/);
    }
  });

  test("--token, --server, --user and --cluster replace the kubeconfig's choices", async () => {
    await exits(1, plugin('status', '--token=wrong'), /logged in|credentials/);
    await exits(1, plugin('status', '--user=nobody'), /"nobody" does not exist/);
    await exits(1, plugin('status', '--cluster=nowhere'), /cluster "nowhere"/);
    const { clusters, users } = JSON.parse(readFileSync(kubeconfig, 'utf8'));
    const direct = [`-s=${clusters[0].cluster.server}`, `--token=${users[0].user.token}`];
    const run = plugin('status', 'db', '--kubeconfig=/dev/null', '--insecure-skip-tls-verify', ...direct);
    await exits(0, run, /--token=REDACTED/);
  });

  test('the flags for logging and profiling leave the output as it is', async () => {
    const { said } = await exits(0, plugin('status'));
    const more = ['-v=9', '--vmodule=a=1', '--profile', 'cpu', '--disable-compression=false', '-n=default'];
    assert.equal((await exits(0, plugin('status', ...more, '--request-timeout=0'))).said, said);
  });

  test('as in 0.3.0, a verb ignores a word after `--`, but it drops no flag behind that word', async () => {
    for (const verb of ['status', 'backups']) await exits(0, plugin(verb, 'db', '--', 'nightly'));
    await exits(0, plugin('primary', 'db', 'db-0', '--', 'nightly'), /db-0 is the primary/);
    await exits(1, plugin('backup', 'db', '--', 'nightly'), /db has no spec.backup/);
    await exits(1, plugin('backup', 'db', '--', 'nightly', '-n', 'web'), /-n is one argument too many/);
  });

  test('--request-timeout limits a request, and a wrong or misplaced flag is refused', async () => {
    await exits(1, plugin('status', '--request-timeout=1ms'), /no answer within 0.001 s/);
    await exits(1, plugin('status', '--request-timeout=soon'), /--request-timeout takes a duration/);
    await exits(1, plugin('status', 'db', '--', '--as=eve'), /--as=eve is one argument too many/);
    await exits(1, plugin('status', '--yes'), /status takes no --yes/);
  });
});
