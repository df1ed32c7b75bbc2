/** Checks the files of `npm run release` with the tools that users have. All tests share one release. */

import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import project from '../../package.json' with { type: 'json' };
import { networkPolicy } from '../../src/controller/desired/network-policies.ts';
import { KubernetesCluster, serveApi } from '../../src/dev/fakes/kubernetes/index.ts';
import { matchesLabelSelector } from '../../src/kubernetes/match-label-selector.ts';
import { PROGRAMS } from '../../src/tools/build/bundle.ts';
import { OWN_ARCHITECTURE } from '../../src/tools/build/image-layers.ts';
import { BASE, buildMultiArchImage } from '../../src/tools/release/build-multi-arch-image.ts';
import { type Released, release } from '../../src/tools/release/build-release-files.ts';
import { NODE_VERSION } from '../../src/tools/release/node-version.ts';
import { aPlatform } from '../support/base-image.ts';
import { temporaryFolder } from '../support/folder.ts';
import { USER_ENV } from '../support/installed.ts';
import { anOrdinaryUser } from '../support/ordinary-user.ts';
import { startRegistry } from '../support/registry.ts';
import { requires, requiresKubectl } from '../support/requires.ts';
import { aMysql, someSettings } from '../support/settings.ts';
import { TEST_TOOLS } from '../support/tools.ts';

// biome-ignore lint/suspicious/noExplicitAny: manifests of many kinds, looked into by assertions only
type Manifest = any;

const run = promisify(execFile);
const HELM = process.env.HELM ?? 'helm';
const withoutHelm = requires(HELM, 'version');
const withoutKubectl = requiresKubectl();
const withoutSkopeoOrRegistry = requires('skopeo', '--version') || requires('docker-registry', '--version');

const root = fileURLToPath(new URL('../..', import.meta.url));

/** Returns the commands that match `pattern` in a page or workflow, without their prompt or indentation. */
function commandsIn(path: string, pattern: RegExp): string {
  const commands = readFileSync(join(root, path), 'utf8')
    .split('\n')
    .map((line) => line.replace(/^ *(\$ )?/, ''))
    .filter((line) => pattern.test(line));
  assert.ok(commands.length > 0, `${path} has no command that matches ${pattern}`);
  return commands.join('\n');
}

test('without kubectl, npm run release says what is missing', async () => {
  await assert.rejects(
    run(process.execPath, ['src/tools/release/main.ts'], {
      cwd: root,
      env: { PATH: '/nowhere', NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE },
    }),
    ({ stderr }: { stderr: string }) => stderr === 'kubectl is not on the PATH: it renders the manifests\n',
  );
});

describe('before anything is touched, a release refuses', () => {
  const refused = (options: { readonly image?: string; readonly version?: string }, mistake: RegExp) =>
    assert.rejects(
      release({
        image: 'registry.example.com/mysql-operator',
        version: '1.2.3',
        ...options,
        root: '/nowhere',
        programs: '/nowhere',
        output: '/nowhere',
        base: BASE,
        platformFor: () => assert.fail('it has begun to download'),
      }),
      mistake,
    );

  test('npm run release rejects a version that npm, Helm or a registry would not accept', async () => {
    for (const version of [
      '1.2.3+build.5',
      '1.2.3 beta/x',
      'v1.2.3',
      '1.2',
      '1.02.3',
      '1.2.3-01',
      '1.2.3-',
      `1${'0'.repeat(16)}.0.0`,
    ])
      await refused({ version }, /^Misused: --version is like 1\.2\.3 or 1\.2\.3-rc\.1, not "/);
    await refused({ version: `1.2.3-${'x'.repeat(128)}` }, /is no tag/);
  });

  test('npm run release rejects an image name with capitals or a tag', async () => {
    await refused(
      { image: 'registry.example.com/Team/MySQL' },
      /^Misused: --image .+: "Team\/MySQL" may have only /,
    );
    await refused({ image: 'registry.example.com/mysql-operator:1' }, /: the version becomes the tag$/);
  });
});

describe('the release', { skip: withoutKubectl }, () => {
  const work = mkdtempSync(join(tmpdir(), 'release-'));
  const programs = join(work, 'programs');
  const output = join(work, 'release');
  let released: Released;
  before(async () => {
    released = await release({
      root,
      programs,
      output,
      base: BASE,
      platformFor: (architecture) => aPlatform(work, architecture),
      image: 'registry.example.com/mysql-operator',
      version: '1.2.3',
    });
  });
  after(() => rmSync(work, { recursive: true }));
  const read = (name: string): string => readFileSync(join(output, name), 'utf8');

  /** Indexes the objects of a YAML stream by kind and name, so that their order does not matter. */
  const objectsOf = (text: string): Readonly<Record<string, Manifest>> =>
    Object.fromEntries(
      parseAllDocuments(text)
        .map((document) => document.toJS() as Manifest)
        .filter(Boolean)
        .map((manifest) => [`${manifest.kind} ${manifest.metadata.name}`, manifest]),
    );

  describe('has an image that', () => {
    const unpacked = (path: string) =>
      execFileSync('tar', ['-xOf', join(output, 'mysql-operator-image.tar'), path], { maxBuffer: 1 << 30 });
    const json = (path: string) => JSON.parse(unpacked(path).toString());
    const blob = (digest: string) => `blobs/${digest.replace(':', '/')}`;
    const digestOf = (content: Buffer) => `sha256:${createHash('sha256').update(content).digest('hex')}`;

    test('the released manifests refer to the image by the digest of the released image archive', () => {
      const [{ digest, annotations }] = json('index.json').manifests;
      assert.equal(digestOf(unpacked(blob(digest))), digest);
      assert.equal(released.image, `registry.example.com/mysql-operator:1.2.3@${digest}`);
      assert.equal(annotations['io.containerd.image.name'], 'registry.example.com/mysql-operator:1.2.3');
      for (const file of ['mysql-operator.yaml', 'mysql-operator-without-knative.yaml'])
        assert.deepEqual(new Set(read(file).match(/(?<=image: ).+/g)), new Set([released.image]));
    });

    const platforms = (): Manifest[] => json(blob(json('index.json').manifests[0].digest)).manifests;
    const inflated = ({ digest }: Manifest) =>
      execFileSync('gunzip', { input: unpacked(blob(digest)), maxBuffer: 1 << 30 });
    const filesIn = (layer: Manifest) =>
      execFileSync('tar', ['-t'], { input: inflated(layer), encoding: 'utf8' })
        .split('\n')
        .filter((path) => path && !path.endsWith('/'));

    test('the released image consists of only the base without its own Node, the pinned Node and the bundled programs, for amd64 and arm64', () => {
      assert.deepEqual(
        platforms().map(({ platform }) => platform),
        [
          { architecture: 'amd64', os: 'linux' },
          { architecture: 'arm64', os: 'linux' },
        ],
      );
      for (const { digest, platform } of platforms()) {
        const { config, layers } = json(blob(digest));
        const { architecture, rootfs, config: process } = json(blob(config.digest));
        assert.deepEqual([architecture, process.User], [platform.architecture, '65532:65532']);
        assert.deepEqual(process.Env, [
          'SSL_CERT_FILE=/etc/ca.crt',
          'PATH=/usr/local/bin:/usr/bin:/bin',
          'NODE_ENV=production',
        ]);
        assert.deepEqual(layers.map(inflated).map(digestOf), rootfs.diff_ids);
        const [base, library, node, app] = layers.map(filesIn);
        assert.deepEqual(
          [base, library, node],
          [['etc/base'], ['usr/lib/libatomic.so.1'], ['usr/local/bin/node']],
        );
        // The image must have the files that the Dockerfile copies, except that V8 code caches exist only for
        // the architecture of the build machine.
        const copied = dockerfileCopies(programs).filter(
          (path) => architecture === OWN_ARCHITECTURE || !path.endsWith('.cache'),
        );
        assert.deepEqual(app.sort(), copied.sort());
        for (const name of PROGRAMS) assert.ok(app.includes(`app/${name}.cjs`));
      }
    });

    test('a release refuses a base image without libatomic, on which Node would not start', () =>
      assert.rejects(
        buildMultiArchImage(
          (architecture) => aPlatform(join(work, 'bare'), architecture, [['etc/base']]),
          programs,
          'a:1',
        ),
        /^Misused: --base has no libatomic\.so\.1, .+: name a mirror of gcr\.io/,
      ));

    test('the released image archive lists the same layers for registries and for docker load', () => {
      const { config, layers } = json(blob(platforms()[0].digest));
      const [{ Config, Layers, RepoTags }] = json('manifest.json');
      assert.deepEqual(RepoTags, ['registry.example.com/mysql-operator:1.2.3']);
      assert.equal(Config, blob(config.digest));
      assert.deepEqual(
        Layers,
        layers.map((layer: { digest: string }) => blob(layer.digest)),
      );
    });

    for (const [source, path, pattern] of [
      ['the release workflow', '.github/workflows/release.yaml', /^(skopeo copy|grep .+ digest\))/],
      ['the installation guide', 'docs/user/install.md', /^skopeo copy/],
    ] as const)
      test(`a user other than root can push the released image with the commands of ${source}, and a pull gives the digest that the manifests name`, {
        skip: withoutSkopeoOrRegistry,
      }, async () => {
        await using registry = await startRegistry();
        using user = anOrdinaryUser();
        for (const name of ['mysql-operator-image.tar', 'mysql-operator.yaml'])
          user.write(`dist/release/${name}`, readFileSync(join(output, name)));
        // This file allows plain HTTP, so that the commands need no further flag.
        user.write(
          '.config/containers/registries.conf',
          `[[registry]]\nlocation = "${registry.host}"\ninsecure = true\n`,
        );
        const variables = { IMAGE: `${registry.host}/mysql-operator`, VERSION: '1.2.3' };
        const push = commandsIn(path, pattern).replace(/registry\.example\.com\S+/, () => '$IMAGE:$VERSION');
        assert.match(push, /docker:\/\/\$IMAGE:\$VERSION/);
        await user.run(push, variables);
        // skopeo checks each blob against its digest as it pulls.
        const index = await user.run(
          'skopeo copy --quiet --all "docker://$IMAGE:$VERSION" dir:pulled\ncat pulled/manifest.json',
          variables,
        );
        assert.equal(digestOf(Buffer.from(index)), released.image.split('@')[1]);
      });

    test('the multi-architecture image build fails when the base image lacks an architecture', async () => {
      const other = OWN_ARCHITECTURE === 'amd64' ? 'arm64' : 'amd64';
      await assert.rejects(
        buildMultiArchImage(() => aPlatform(work, other), programs, 'a:1'),
        new RegExp(`--base has no image for ${OWN_ARCHITECTURE}`),
      );
    });
  });

  describe('has a chart that', { skip: withoutHelm }, () => {
    const chart = join(output, 'mysql-operator-1.2.3.tgz');
    const template = async (...args: readonly string[]) => {
      // A Helm that was built from source assumes a very old Kubernetes version.
      const options = ['--namespace', 'mysql-operator', '--kube-version', 'v1.34.0', ...args];
      return objectsOf((await run(HELM, ['template', 'x', chart, ...options])).stdout);
    };

    test('the Helm chart renders the same objects as kustomize, and marks the CRDs to be kept on uninstall', async () => {
      const [name, digest] = released.image.split('@') as [string, string];
      const [newName, newTag] = name.split(':') as [string, string];
      const overlay = join(root, 'dist', `overlay-${process.pid}`);
      mkdirSync(overlay, { recursive: true });
      const kustomization = {
        resources: ['../../knative', '../../crds', '../../knative/policy', '../../knative/monitoring'],
        images: [{ name: 'dev.local/mysql-operator', newName, newTag, digest }],
      };
      writeFileSync(join(overlay, 'kustomization.yaml'), JSON.stringify(kustomization));
      const { stdout } = await run('kubectl', ['kustomize', overlay]).finally(() =>
        rmSync(overlay, { recursive: true }),
      );
      // Expect no Namespace object from the chart, because Helm creates the namespace itself.
      const { 'Namespace mysql-operator': _, ...expected } = objectsOf(stdout);
      for (const { metadata } of CRDS.map((crd) => expected[crd]))
        metadata.annotations = { ...metadata.annotations, 'helm.sh/resource-policy': 'keep' };
      assert.deepEqual(await template('--set', 'monitoring=true'), expected);
    });

    test('with knative=false, the Helm chart renders the manifests without Knative, and an unset value still means Knative', async () => {
      const { 'Namespace mysql-operator': _, ...expected } = objectsOf(
        read('mysql-operator-without-knative.yaml'),
      );
      const objects = Object.entries(await template('--set', 'knative=false,leaveLostNodes=true'));
      assert.deepEqual(
        Object.fromEntries(objects.filter(([key]) => !/^(Custom|Validating)/.test(key))),
        expected,
      );
      assert.deepEqual(await template('--set', 'knative=null'), await template());
    });

    test('the Helm chart gives the Deployments without Knative the same settings as the Knative Services', async () => {
      const values =
        'image=own:1,platformIds=true,memberRouting=false,allowedEndpoints={aws},proxy.NO_PROXY=a';
      const [services, deployments] = [
        await template('--set', values),
        await template('--set', `${values},knative=false`),
      ];
      const containerOf = ({ spec }: Manifest) => spec.template.spec.containers[0];
      for (const name of ['mysql-operator', 'mysql-operator-archive']) {
        const { readinessProbe: _, ...expected } = containerOf(services[`Service ${name}`]);
        assert.partialDeepStrictEqual(containerOf(deployments[`Deployment ${name}`]), expected);
      }
      const { image, env } = containerOf(deployments['Deployment mysql-operator-watcher']);
      assert.deepEqual([image, env.map(({ name }: Manifest) => name)], ['own:1', ['NODE_OPTIONS', 'K_SINK']]);
    });

    test('the Helm values image, imagePullSecrets and resyncMinutes reach the CronJob, the ServiceAccount and the alert', async () => {
      const values = ['image=own:1', 'imagePullSecrets[0].name=key', 'resyncMinutes=10', 'monitoring=true'];
      const objects = await template(...values.flatMap((value) => ['--set', value]));
      const resync = objects['CronJob mysql-operator-resync'].spec;
      const [container] = resync.jobTemplate.spec.template.spec.containers;
      assert.equal(container.image, 'own:1');
      assert.equal(resync.schedule, '*/10 * * * *');
      assert.deepEqual(
        container.env.find(({ name }: { name: string }) => name === 'RESYNC_PERIOD_MINUTES'),
        { name: 'RESYNC_PERIOD_MINUTES', value: '10' },
      );
      assert.deepEqual(objects['ServiceAccount mysql-operator'].imagePullSecrets, [{ name: 'key' }]);
      const [{ rules }] = objects['PrometheusRule mysql-operator'].spec.groups;
      const alert = rules.find((rule: { alert: string }) => rule.alert === 'MysqlResyncFailing');
      assert.match(alert.expr, /> 1800$/);
    });

    test('with leaveLostNodes=true, the Helm chart sets the same tolerations as the node-loss overlay', async () => {
      const overlay = objectsOf(
        (await run('kubectl', ['kustomize', join(root, 'knative/overlays/node-loss')])).stdout,
      );
      const objects = await template('--set', 'leaveLostNodes=true');
      for (const name of ['Service mysql-operator', 'Service mysql-operator-archive']) {
        const { tolerations } = objects[name].spec.template.spec;
        assert.deepEqual(
          [tolerations.length, tolerations],
          [2, overlay[name].spec.template.spec.tolerations],
        );
      }
    });

    test('the Helm chart passes the lists of allowed endpoints and buckets to the binlog archiver', async () => {
      const objects = await template(
        ...['--set', 'identityEndpoints={https://a.invalid}', '--set', 'identityBuckets={one,two/prod}'],
        ...['--set', 'allowedEndpoints={aws,https://a.invalid}'],
      );
      assert.deepEqual(
        objects['Service mysql-operator-archive'].spec.template.spec.containers[0].env.slice(0, 3),
        [
          { name: 'IDENTITY_ENDPOINTS', value: 'https://a.invalid' },
          { name: 'IDENTITY_BUCKETS', value: 'one,two/prod' },
          { name: 'ALLOWED_ENDPOINTS', value: 'aws,https://a.invalid' },
        ],
      );
      await assert.rejects(template('--set', 'allowedEndpoints={a.invalid}'), /allowedEndpoints/);
    });

    test('the Helm chart passes an HTTPS proxy to the binlog archiver, and to the reconciler for its Jobs', async () => {
      const value = 'http://proxy.example:3128';
      const objects = await template('--set', `proxy.HTTPS_PROXY=${value}`);
      for (const [service, name] of [
        ['Service mysql-operator', 'JOB_HTTPS_PROXY'],
        ['Service mysql-operator-archive', 'HTTPS_PROXY'],
      ] as const)
        assert.partialDeepStrictEqual(objects[service].spec.template.spec.containers[0].env, [
          { name, value },
        ]);
    });

    test('the Helm chart passes platformIds, clusterDomain, exporterImage and podImagePullSecrets to the reconciler', async () => {
      const objects = await template(
        '--set',
        'platformIds=true,clusterDomain=corp.test,exporterImage=own/exporter:1,podImagePullSecrets={a,b}',
      );
      assert.partialDeepStrictEqual(objects['Service mysql-operator'].spec.template.spec.containers[0].env, [
        { name: 'PLATFORM_IDS', value: 'true' },
        { name: 'CLUSTER_DOMAIN', value: 'corp.test' },
        { name: 'EXPORTER_IMAGE', value: 'own/exporter:1' },
        { name: 'POD_IMAGE_PULL_SECRETS', value: 'a,b' },
      ]);
    });

    test('the Helm chart turns memberRouting (members relabel their own pods in a failover) off only for an explicit false, and not when the value is unset', async () => {
      for (const [given, value] of [
        ['false', 'false'],
        ['null', 'true'],
      ]) {
        const { spec } = (await template('--set', `memberRouting=${given}`))['Service mysql-operator'];
        assert.deepEqual(spec.template.spec.containers[0].env.at(-1), { name: 'MEMBER_ROUTING', value });
      }
    });

    test('the Helm chart renders no admission policy on Kubernetes 1.29', async () => {
      assert.doesNotMatch(Object.keys(await template('--kube-version', 'v1.29.5')).join(), /AdmissionPolicy/);
    });

    for (const [value, named] of [
      ['resyncMinutes=0', 'resyncMinutes'],
      ['resyncMinutes=abc', 'resyncMinutes'],
      ['resyncMinutes=2.5', 'resyncMinutes'],
      ['resyncMinutes=null', 'resyncMinutes'],
      ['monitoring=off', 'monitoring'],
      ['image=', 'image'],
      ['image=null', 'image'],
      ['imagePullSecrets[0]=key', 'imagePullSecrets'],
      ['resyncMinute=5', 'resyncMinute'],
    ] as const)
      test(`the Helm chart's schema rejects ${value}, and the error names the setting`, async () => {
        await assert.rejects(
          template('--set', value),
          ({ stderr }: { stderr: string }) => /schema/.test(stderr) && stderr.includes(named),
        );
      });

    test("the Helm chart's schema rejects a string for a boolean value", async () => {
      await assert.rejects(
        template('--set-string', 'monitoring=false'),
        /'\/monitoring': got string, want boolean/,
      );
    });

    test('the Helm chart accepts global values, so that it can be a subchart', async () => {
      assert.ok('CronJob mysql-operator-resync' in (await template('--set', 'global.registry=own')));
    });

    test('the Helm chart requires Kubernetes 1.29 or later, and accepts versions with a vendor suffix', async () => {
      for (const version of ['v1.29.0', 'v1.29.0-gke.100', 'v1.31.4+k3s1', 'v1.33.1-eks-7f9249a'])
        assert.ok(await template('--kube-version', version), version);
      await assert.rejects(template('--kube-version', 'v1.28.15'), /kubeVersion: >=1\.29\.0-0/);
    });

    /** Starts an embedded API that knows the chart's kinds, and returns functions that run programs on it. */
    async function aClusterIn(stack: AsyncDisposableStack) {
      const cluster = new KubernetesCluster();
      const api = stack.adopt(await serveApi(cluster.api), (served) => served.close());
      stack.defer(cluster.run());
      const env = { ...process.env, KUBECONFIG: api.kubeconfig };
      const reported = async (program: string, ...args: readonly string[]) =>
        (await run(program, args, { env })).stdout;
      const helm = (...args: readonly string[]) => reported(HELM, ...args, '--namespace', 'mysql-operator');
      const strangers = join(work, 'strangers.json');
      writeFileSync(strangers, STRANGERS.map((crd) => JSON.stringify(crd)).join(''));
      await reported('kubectl', 'apply', '--filename', strangers);
      return { reported, helm };
    }

    test('helm uninstall keeps the Mysqls and MysqlDatabases, and the chart can then be installed again', async () => {
      await using stack = new AsyncDisposableStack();
      const { reported, helm } = await aClusterIn(stack);
      await assert.rejects(
        reported(HELM, 'install', 'x', chart),
        /add --namespace mysql-operator --create-namespace/,
      );
      const notes = await helm('install', 'x', chart, '--create-namespace');
      // Run the command from the chart's notes, as a user would copy it.
      const [command = ''] = /kubectl apply.+<<END\n[\s\S]+?\nEND\n/.exec(notes) ?? [];
      assert.match(await reported('sh', '-c', command), /mysql-sample created/);
      await reported('kubectl', 'apply', '--filename', join(root, 'crds/samples/mysqldatabase-sample.yaml'));
      assert.match(await helm('uninstall', 'x'), /kept[\s\S]+mysqls\.example\.com/);
      assert.match(await reported('kubectl', 'get', 'mysqldatabase', '--output=name'), /orders/);
      assert.equal(
        await reported('kubectl', 'get', 'mysql,cronjob', '--output=name'),
        'mysql.example.com/mysql-sample\n',
      );
      await helm('install', 'x', chart);
      assert.match(await reported('kubectl', 'get', 'mysql', '--output=name'), /mysql-sample/);
    });
  });

  test("the release's SBOM lists exactly the bundled npm packages, as well as Node and the base images", () => {
    const { components } = JSON.parse(read('mysql-operator.cdx.json'));
    const purls: string[] = components.map(({ purl }: { purl: string }) => decodeURIComponent(purl));
    const folders = new Set(
      released.inputs.flatMap((path) => /.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []),
    );
    const bundled = Array.from(folders, (folder) => {
      const { name, version } = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
      return `pkg:npm/${name}@${version}`;
    });
    assert.ok(bundled.length > 50);
    assert.deepEqual(purls.filter((purl) => purl.startsWith('pkg:npm/')).sort(), bundled.sort());
    assert.ok(purls.includes(`pkg:generic/node@${NODE_VERSION}`));
    assert.equal(purls.filter((purl) => purl.startsWith('pkg:oci/nodejs26-debian13@sha256:')).length, 2);
  });

  for (const age of ['oldest', 'newest']) {
    const bin = join(TEST_TOOLS, `npm-${age}/bin`);
    test(`the release has the kubectl plugin as an npm package that runs after the guide's install with the ${age} npm`, {
      skip: requires(join(bin, 'node'), '--version'),
    }, async () => {
      const prefix = join(work, `npm-${age}`);
      const PATH = `${join(prefix, 'bin')}:${bin}:${process.env.PATH}`;
      const env = { ...USER_ENV, PATH, npm_config_prefix: prefix, npm_config_offline: 'true' };
      const install = commandsIn('docs/user/plugin.md', /^npm install/).replace(project.version, '1.2.3');
      await run('sh', ['-ec', install], { cwd: output, env });
      assert.equal((await run('kubectl', ['mysql', '--version'], { env })).stdout, '1.2.3\n');
    });
  }

  test('a downloaded kubectl-mysql file, which has lost its mode, runs as a plugin after the commands of the plugin guide', async () => {
    using folder = temporaryFolder();
    writeFileSync(join(folder.path, 'kubectl-mysql'), readFileSync(join(output, 'kubectl-mysql')));
    const env = { ...process.env, PATH: `${folder.path}:${process.env.PATH}` };
    const commands = commandsIn('docs/user/plugin.md', /^(chmod |kubectl mysql version)/);
    assert.equal((await run('sh', ['-ec', commands], { cwd: folder.path, env })).stdout, '1.2.3\n');
  });

  test('the released kubectl-mysql file runs inside both ES module and CommonJS packages', async () => {
    for (const type of ['module', 'commonjs']) {
      const folder = mkdtempSync(join(work, type));
      writeFileSync(join(folder, 'package.json'), JSON.stringify({ type }));
      copyFileSync(join(output, 'kubectl-mysql'), join(folder, 'kubectl-mysql'));
      assert.equal((await run(join(folder, 'kubectl-mysql'), ['--version'])).stdout, '1.2.3\n');
    }
  });

  describe('has a file without Knative', () => {
    const objects = () => objectsOf(read('mysql-operator-without-knative.yaml'));

    test('the manifests without Knative use no Knative kind, and their pods are evicted from an unreachable node at once', () => {
      assert.doesNotMatch(
        Object.values(objects())
          .map(({ apiVersion }) => apiVersion)
          .join(),
        /knative/,
      );
      for (const name of ['mysql-operator', 'mysql-operator-archive', 'mysql-operator-watcher'])
        assert.partialDeepStrictEqual(objects()[`Deployment ${name}`].spec.template.spec.tolerations, [
          { key: 'node.kubernetes.io/unreachable', tolerationSeconds: 0 },
        ]);
    });

    test("without Knative, a Mysql's NetworkPolicy still allows traffic to and from the reconciler and the archiver", () => {
      const { spec } = networkPolicy('members', aMysql({ networkPolicy: {} }), someSettings());
      const { ingress, egress }: Manifest = spec;
      for (const name of ['mysql-operator', 'mysql-operator-archive']) {
        const { labels } = objects()[`Deployment ${name}`].spec.template.metadata;
        const portsIn = (rules: Manifest[]) =>
          rules
            .filter(({ from, to }) =>
              (from ?? to)?.some(
                ({ podSelector }: Manifest) => podSelector && matchesLabelSelector(podSelector, labels),
              ),
            )
            .flatMap(({ ports }) => ports.map(({ port }: Manifest) => port));
        const [{ targetPort }] = objects()[`Service ${name}`].spec.ports;
        assert.ok(portsIn(ingress).includes(3_306));
        assert.deepEqual(portsIn(egress), [targetPort]);
        assert.equal(objects()['NetworkPolicy mysql-operator'].spec.ingress[0].ports[0].port, targetPort);
      }
    });
  });

  test('the release has both CRDs in one file', () => {
    assert.deepEqual(Object.keys(objectsOf(read('mysql-operator-crd.yaml'))).sort(), CRDS);
  });

  test("the release's SHA256SUMS has a correct checksum for each file", async () => {
    const { stdout } = await run('sha256sum', ['--check', 'SHA256SUMS'], { cwd: output });
    assert.equal(stdout.match(/: OK$/gm)?.length, globSync('*', { cwd: output }).length - 1);
  });
});

const CRDS = ['mysqldatabases', 'mysqls', 'mysqlsources'].map(
  (plural) => `CustomResourceDefinition ${plural}.example.com`,
);

/**
 * The kinds that the Helm chart uses and the embedded API server lacks. The test installs them as CRDs
 * without a schema.
 */
const STRANGERS = [
  ['serving.knative.dev', 'Service', 'services', 'Namespaced'],
  ['sources.knative.dev', 'ApiServerSource', 'apiserversources', 'Namespaced'],
  ['networking.k8s.io', 'NetworkPolicy', 'networkpolicies', 'Namespaced'],
  ['rbac.authorization.k8s.io', 'ClusterRole', 'clusterroles', 'Cluster'],
  ['rbac.authorization.k8s.io', 'ClusterRoleBinding', 'clusterrolebindings', 'Cluster'],
  ['admissionregistration.k8s.io', 'ValidatingAdmissionPolicy', 'validatingadmissionpolicies', 'Cluster'],
  [
    'admissionregistration.k8s.io',
    'ValidatingAdmissionPolicyBinding',
    'validatingadmissionpolicybindings',
    'Cluster',
  ],
].map(([group, kind, plural, scope]) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${plural}.${group}` },
  spec: {
    group,
    scope,
    names: { kind, plural },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
}));

/** Returns the paths to which the last stage of the Dockerfile copies the files of dist/. */
function dockerfileCopies(dist: string): string[] {
  const stage =
    readFileSync(join(root, 'Dockerfile'), 'utf8')
      .split(/^FROM /m)
      .at(-1) ?? '';
  return [...stage.matchAll(/^COPY --from=build (?<sources>.+) \/(?<target>app\S*)$/gm)].flatMap(
    ({ groups }) => {
      const target = (groups?.target ?? '').replace(/\/$/, '');
      return (groups?.sources ?? '').split(' ').flatMap((source) => {
        const pattern = source.replace('/src/dist/', '');
        return globSync(pattern, { cwd: dist }).map((path) => `${target}/${path}`);
      });
    },
  );
}

describe('the Dockerfile', () => {
  test('the Dockerfile starts the reconciler, on the same distroless base and Node as the released image', () => {
    const text = readFileSync(join(root, 'Dockerfile'), 'utf8');
    assert.match(text, /^ENTRYPOINT \["\/usr\/local\/bin\/node", "\/app\/reconcile\.cjs"\]$/m);
    assert.match(BASE, /^gcr\.io\/distroless\/\S+:nonroot$/);
    assert.ok(text.includes(`\nFROM ${BASE}\n`));
    assert.ok(text.includes(`\nFROM node:${NODE_VERSION}-`));
  });
});
