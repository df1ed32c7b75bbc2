import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { myCnf } from '../../src/mysql/config/my-cnf.ts';
import type { Config } from '../../src/mysql/config/validate-and-render-options.ts';
import { readScripts } from '../../src/mysql/load-scripts.ts';
import { OWN_LOG_OFF } from '../../src/mysql/report/unlogged-writes.ts';
import { eventually } from '../support/eventually.ts';
import { missing } from '../support/requires.ts';
import { SCRIPTS } from '../support/scripts.ts';

/** Creates the mounts and the environment of a member pod in a temporary folder. */
function aPod() {
  const folder = mkdtempSync(join(tmpdir(), 'pod-'));
  const credentials = join(folder, 'credentials');
  const run = join(folder, 'run');
  const tls = join(folder, 'tls');
  for (const path of [credentials, run, tls]) mkdirSync(path);
  const env = {
    PATH: process.env.PATH ?? '',
    CONFIG: SCRIPTS,
    CREDENTIALS: credentials,
    TLS: tls,
    RUN: run,
    VOLUME: join(folder, 'volume'),
    POD_NAME: 'db-2',
    POD_NAMESPACE: 'shop',
    CLUSTER: 'db',
    NODES_SERVICE: 'db-nodes',
    MYSQLD_VERSION: '9.7.4',
  };
  mkdirSync(env.VOLUME);
  return {
    folder,
    run,
    env,
    secret: (key: string, value: string) => writeFileSync(join(credentials, key), value),
    /** Mounts a ConfigMap that holds the scripts and these additional files. */
    mount: (files: Readonly<Record<string, string>>) => {
      env.CONFIG = join(folder, 'config');
      mkdirSync(env.CONFIG);
      for (const [name, text] of Object.entries({ ...readScripts(), ...files }))
        writeFileSync(join(env.CONFIG, name), text);
    },
    bash: (script: string, ...args: string[]) =>
      promisify(execFile)('bash', [join(SCRIPTS, script), ...args], { env, timeout: 20_000 }),
    [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }),
  };
}

describe('accounts.sh, which sets the accounts of a member', () => {
  test('accounts.sh passes passwords to SQL unchanged, whatever characters they hold', async () => {
    using pod = aPod();
    pod.secret('operator-password', `it's "quoted" \\ and $HOME`);
    pod.secret('replication-password', 'päßwörd / `id` ; --');
    pod.secret('root-password', 'plain\n');
    const { stdout } = await pod.bash('accounts.sh', 'start');
    assert.ok(
      stdout.includes(
        `IDENTIFIED WITH caching_sha2_password BY 'it\\'s "quoted" \\\\ and $HOME' REQUIRE SSL `,
      ),
      stdout,
    );
    assert.ok(
      stdout.includes(`IDENTIFIED WITH caching_sha2_password BY 'päßwörd / \`id\` ; --' REQUIRE SSL `),
    );
    assert.ok(stdout.includes(`IDENTIFIED WITH caching_sha2_password BY 'plain' REQUIRE SSL `));
  });

  test("accounts.sh keeps its account statements out of the binary log, and ends mysqld's startup SQL by turning super_read_only on", async () => {
    using pod = aPod();
    for (const key of ['operator-password', 'replication-password', 'root-password']) pod.secret(key, 'x');
    const start = (await pod.bash('accounts.sh', 'start')).stdout.trim().split('\n');
    assert.equal(start[0], `${OWN_LOG_OFF};`);
    assert.equal(start.at(-1), 'SET GLOBAL super_read_only = ON;');
    const running = (await pod.bash('accounts.sh', 'running')).stdout.trim().split('\n');
    assert.equal(running[0], `${OWN_LOG_OFF};`);
    const writable = running.indexOf('SET GLOBAL super_read_only = OFF;');
    const again = running.findIndex((line) =>
      line.startsWith('SET GLOBAL super_read_only = NOT (@@server_uuid <=>'),
    );
    assert.ok(writable >= 0 && again > writable, 'only the primary stays writable');
    assert.equal(running[again - 1], 'SET SESSION lock_wait_timeout = DEFAULT;');
    assert.ok(running.slice(again + 1).every((line) => line.startsWith('CHANGE REPLICATION SOURCE TO ')));
  });

  test("in mysqld's startup SQL, accounts.sh loads the mounted TLS certificate only after the statements that must not fail", async () => {
    using pod = aPod();
    for (const key of ['operator-password', 'replication-password', 'root-password']) pod.secret(key, 'x');
    writeFileSync(join(pod.env.TLS, 'tls.crt'), '');
    const start = (await pod.bash('accounts.sh', 'start')).stdout.trim().split('\n');
    assert.deepEqual(start.slice(-3), [
      'SET GLOBAL super_read_only = ON;',
      `SET GLOBAL ssl_ca = '${pod.env.TLS}/ca.crt', GLOBAL ssl_cert = '${pod.env.TLS}/tls.crt', GLOBAL ssl_key = '${pod.env.TLS}/tls.key';`,
      'ALTER INSTANCE RELOAD TLS;',
    ]);
  });

  test('accounts.sh prefers a root password that the user supplies to the generated one', async () => {
    using pod = aPod();
    for (const key of ['operator-password', 'replication-password', 'root-password'])
      pod.secret(key, 'generated');
    pod.secret('user-root-password', 'mine');
    assert.match(
      (await pod.bash('accounts.sh', 'start')).stdout,
      /ALTER USER 'root'@'%' IDENTIFIED WITH caching_sha2_password BY 'mine'/,
    );
  });

  test('accounts.sh fails when the passwords are not mounted, so that mysqld does not start without them', async () => {
    using pod = aPod();
    await assert.rejects(pod.bash('accounts.sh', 'start'));
  });

  test('accounts.sh fails when the image has no user for its uid, because auth_socket needs a user name', {
    skip: process.getuid?.() === 0 ? false : missing('root, to run a script as another user'),
  }, async () => {
    using pod = aPod();
    for (const [name, text] of Object.entries(readScripts())) writeFileSync(join(pod.folder, name), text);
    for (const key of ['operator-password', 'replication-password', 'root-password']) pod.secret(key, 'x');
    chmodSync(pod.folder, 0o755);
    const ran = promisify(execFile)('bash', [join(pod.folder, 'accounts.sh'), 'start'], {
      env: { ...pod.env, CONFIG: pod.folder },
      cwd: '/',
      uid: 54_321,
    });
    await assert.rejects(ran, /no user with uid 54321.*spec\.podTemplate\.securityContext/);
  });
});

describe('passwd.sh, the init container under another uid', {
  skip: process.getuid?.() === 0 ? false : missing('root, to run a script as another user'),
}, () => {
  async function asStranger(volumeMode: number, secretMode = 0o644) {
    using pod = aPod();
    for (const [name, text] of Object.entries(readScripts())) writeFileSync(join(pod.folder, name), text);
    pod.secret('operator-password', 'x');
    chmodSync(pod.folder, 0o755);
    chmodSync(pod.env.RUN, 0o777);
    chmodSync(pod.env.VOLUME, volumeMode);
    chmodSync(join(pod.env.CREDENTIALS, 'operator-password'), secretMode);
    await promisify(execFile)('bash', [join(pod.folder, 'passwd.sh')], {
      env: pod.env,
      cwd: '/',
      uid: 54_321,
      gid: 54_322,
    });
    return readFileSync(join(pod.env.RUN, 'passwd'), 'utf8');
  }

  test("passwd.sh writes a copy of the image's /etc/passwd with an entry for the pod's uid", async () => {
    assert.equal(
      await asStranger(0o777),
      `${readFileSync('/etc/passwd', 'utf8')}uid54321:x:54321:54322::/tmp:/sbin/nologin\n`,
    );
  });

  test("passwd.sh suggests fsGroup when the pod's uid cannot write the volume or read the passwords", async () => {
    await assert.rejects(asStranger(0o755), /uid 54321 cannot write to .*: set fsGroup/);
    await assert.rejects(asStranger(0o777, 0o640), /uid 54321 cannot read the passwords: set fsGroup/);
  });
});

describe('init.sh, which makes the data directory', () => {
  test('init.sh accepts an existing data directory, and refuses to initialise over unknown files', async () => {
    using pod = aPod();
    const data = join(pod.env.VOLUME, 'data');
    mkdirSync(join(data, 'mysql'), { recursive: true });
    await pod.bash('init.sh');
    rmSync(join(data, 'mysql'), { recursive: true });
    writeFileSync(join(data, 'precious'), 'x');
    await assert.rejects(pod.bash('init.sh'), /not touching it/);
  });

  /**
   * Runs init.sh for a server of this version on the given data. Returns the termination message if the
   * script refuses the data, and otherwise undefined.
   */
  const obstacle = async (server: string, data: (folder: string) => void): Promise<string | undefined> => {
    using pod = aPod();
    mkdirSync(join(pod.env.VOLUME, 'data', 'mysql'), { recursive: true });
    data(join(pod.env.VOLUME, 'data'));
    const reported = join(pod.folder, 'termination-log');
    writeFileSync(reported, '');
    Object.assign(pod.env, { MYSQLD_VERSION: server, TERMINATION_LOG: reported });
    try {
      await pod.bash('init.sh');
      return undefined;
    } catch {
      return readFileSync(reported, 'utf8');
    }
  };
  /** Writes a mysql.ibd header that records this version, as observed with 8.0.15, 8.0.31 and 9.7.4. */
  const written = (version: number) => (folder: string) => {
    const header = Buffer.alloc(38);
    header.writeUInt32BE(version, 8);
    writeFileSync(join(folder, 'mysql.ibd'), header);
  };
  const writtenBy57 = (folder: string) => writeFileSync(join(folder, 'mysql', 'user.frm'), '');

  test('init.sh lets mysqld start on data of the same MySQL version, on data of the previous release series, and on the data of an interrupted clone', async () => {
    assert.equal(await obstacle('8.0.31', written(80_031)), undefined);
    assert.equal(await obstacle('8.4.3', written(80_031)), undefined);
    assert.equal(await obstacle('8.0.31', writtenBy57), undefined);
    assert.equal(await obstacle('9.7.4', () => undefined), undefined);
    assert.equal(await obstacle('9.7.4', written(0)), undefined);
  });

  test('with MD5() in a table definition, init.sh refuses an upgrade from 8.4 to 9.7, but allows one within 8.4 and a restart on 9.7', async () => {
    const marked = (version: number) => (folder: string) => {
      written(version)(folder);
      writeFileSync(join(folder, 'md5-in-tables'), '');
    };
    assert.match((await obstacle('9.7.4', marked(80_403))) ?? '', /MD5\(\).*Put back an image of 8\.4\.3/);
    assert.equal(await obstacle('8.4.9', marked(80_403)), undefined);
    assert.equal(await obstacle('9.7.4', marked(90_704)), undefined);
  });

  test('init.sh refuses to start mysqld on data from a MySQL version that is newer or too old, and its termination message says which version to use', async () => {
    const holds = (version: string) => `its volume holds data of MySQL ${version}, which MySQL `;
    assert.equal(
      await obstacle('9.7.4', written(80_031)),
      `${holds('8.0.31')}9.7.4 cannot open: upgrade to 8.4 first`,
    );
    assert.equal(
      await obstacle('9.7.4', writtenBy57),
      `${holds('5.7.0')}9.7.4 cannot open: upgrade to 8.0, then to 8.4 first`,
    );
    assert.match(
      (await obstacle('8.0.15', written(80_031))) ?? '',
      /8\.0\.15 cannot open: put back an image of 8\.0\.31 or later\. If the other members are older and ONLINE, delete/,
    );
  });
});

describe('memory.sh', () => {
  /** Returns the output of a memory.sh command in a container whose cgroup has this file. */
  const printed = async (
    command: string,
    file: string,
    text: string,
    config: Config = {},
  ): Promise<string> => {
    using pod = aPod();
    pod.mount({ 'my.cnf': myCnf('group', config) });
    writeFileSync(join(pod.folder, file), text);
    const script = `set -u; . ${SCRIPTS}/env.sh; . ${SCRIPTS}/versions.sh; . ${SCRIPTS}/memory.sh; ${command}`;
    const env = { ...pod.env, CGROUP: pod.folder };
    return (await promisify(execFile)('bash', ['-c', script], { env })).stdout;
  };

  const sizes = async (mib: number, config: Config = {}, first = ':') => {
    const lines = await printed(`${first}; memory_options`, 'memory.max', `${mib * 1_048_576}\n`, config);
    const all = Object.fromEntries(lines.split('\n').map((line) => line.split(' = ')));
    return [
      all.innodb_buffer_pool_size,
      all.loose_group_replication_message_cache_size,
      all.max_connections,
      all.loose_connection_memory_limit,
    ];
  };

  test('memory.sh sizes the server by the memory limit of its container, and sets nothing without a limit', async () => {
    assert.deepEqual(await sizes(512), ['64M', '128M', '40', '102M']);
    assert.deepEqual(await sizes(1_024), ['64M', '128M', '61', '204M']);
    assert.deepEqual(await sizes(1_536), ['384M', '128M', '104', '256M']);
    assert.deepEqual(await sizes(2_048), ['640M', '128M', '146', '256M']);
    assert.deepEqual(await sizes(4_096), ['1472M', '256M', '317', '512M']);
    assert.deepEqual(await sizes(8_192), ['3392M', '512M', '658', '1024M']);
    assert.deepEqual(await sizes(65_536), ['43648M', '1024M', '5437', '8192M']);
    assert.equal(await printed('memory_options', 'memory.max', 'max\n'), '');
  });

  test('memory.sh shrinks the buffer pool when spec.config or an older MySQL version may need more memory', async () => {
    for (const [config, pool] of [
      [{ wait_timeout: 60, max_connections: 20 }, '640M'],
      [{ 'max-connections': 200 }, '576M'],
      [{ max_connections: 5_000 }, '512M'],
      [{ sort_buffer_size: '4M' }, '512M'],
      [{ group_replication_message_cache_size: '256M' }, '512M'],
    ] as const)
      assert.equal((await sizes(2_048, config))[0], pool, JSON.stringify(config));
    assert.equal((await sizes(2_048, {}, 'MYSQLD_VERSION=8.0.27'))[0], '512M');
  });

  test("a Job's mysqld gets half of its memory limit as a buffer pool, in whole chunks and at most MYSQL_POOL_MIB", async () => {
    const pool = async (mib: number, first = ':') => {
      const lines = await printed(`${first}; private_memory_options`, 'memory.max', `${mib * 2 ** 20}`);
      return lines.match(/(?<=pool_(size|instances) = )\w+/g)?.join(' / ');
    };
    assert.deepEqual(
      [await pool(384), await pool(2_600), await pool(65_536), await pool(65_536, 'MYSQL_POOL_MIB=4096')],
      ['64M / 1', '1152M / 1', '31744M / 8', '4096M / 1'],
    );
  });

  const standalonePool = async (mib: number, config: Config = {}, first = ': >"$CONFIG/standalone"') => {
    const command = `${first}; memory_options >/dev/null; standalone_option || :`;
    const options = await printed(command, 'memory.max', `${mib * 2 ** 20}`, config);
    return options.match(/(?<==)\w+/g)?.join(' in ');
  };

  test('memory.sh gives a standalone member a larger buffer pool, because it needs no memory for the Group Replication message cache', async () => {
    const pools = await Promise.all(
      [512, 768, 1_024, 1_536, 2_048, 4_096, 8_192, 65_536].map((mib) => standalonePool(mib)),
    );
    assert.deepEqual(pools, [
      '64M in 1',
      '64M in 1',
      '96M in 1',
      '576M in 1',
      '800M in 1',
      '2024M in 8',
      '4664M in 8',
      '43648M in 8',
    ]);
    assert.equal(await standalonePool(1_024, {}, ':'), undefined);
  });

  test('memory.sh gives a standalone member one buffer pool instance if joining a group would shrink the pool below 1 GiB', async () => {
    assert.equal((await sizes(2_560))[0], '832M');
    assert.equal(await standalonePool(2_560), '1040M in 1');
  });

  test("memory.sh does not enlarge a standalone member's buffer pool when spec.config has memory settings", async () => {
    for (const name of [
      'innodb-buffer-pool-size',
      'max_connections',
      'sort_buffer_size',
      'connection_memory_limit',
    ])
      assert.equal(await standalonePool(1_024, { [name]: 300 }), undefined, name);
    assert.equal(await standalonePool(1_024, { wait_timeout: 60 }), '96M in 1');
  });

  test("memory.sh limits the size of a Group Replication transaction to 1/64 of the container's memory, and at most to the default of MySQL", async () => {
    for (const [gib, limit] of [
      [1, '16M'],
      [4, '64M'],
      [64, '144M'],
    ] as const)
      assert.match(
        await printed('memory_options', 'memory.max', `${gib * 2 ** 30}`),
        new RegExp(`size_limit = ${limit}\n`),
      );
  });

  test('memory.sh sets no connection_memory_limit when spec.config sets the buffer pool size or max_allowed_packet', async () => {
    for (const name of ['innodb-buffer-pool-size', 'loose_max_allowed_packet'])
      assert.equal((await sizes(2_048, { [name]: '256M' }))[3], undefined);
  });

  test('after a container restart, memory.sh sizes the buffer pool by the copy of spec.config that the pod saved, not by the current ConfigMap', async () =>
    assert.equal((await sizes(2_048, { max_connections: 500 }, ': >"$RUN/shared.cnf"'))[0], '640M'));

  test("memory.sh reads the number of OOM kills from the cgroup's memory.events", async () => {
    assert.equal(await printed('memory_kills', 'other', ''), '0\n');
    const events = 'low 0\nhigh 0\nmax 9\noom 3\noom_kill 2\noom_group_kill 0\n';
    assert.equal(await printed('memory_kills', 'memory.events', events), '2\n');
  });
});

describe('run.sh, which runs the server', () => {
  test("run.sh upgrades a MySQL 5.7 data directory in a separate short run of mysqld, and only then creates the clone plugin's #clone folder in it", async () => {
    using pod = aPod();
    await using cleanup = new AsyncDisposableStack();
    for (const key of ['operator-password', 'replication-password', 'root-password']) pod.secret(key, 'x');
    pod.mount({ 'my.cnf': '' });
    const data = join(pod.env.VOLUME, 'data');
    mkdirSync(join(data, 'mysql'), { recursive: true });
    writeFileSync(join(data, 'mysql', 'user.frm'), '');
    const MYSQLD = join(pod.folder, 'mysqld');
    const starts = join(pod.folder, 'starts');
    writeFileSync(
      MYSQLD,
      `#!/bin/bash
      init=; for option; do case $option in --init-file=*) init=$(<"\${option#*=}") ;; esac; done
      [ -e '${data}/#clone' ] && clones=yes || clones=no
      echo "init file: \${init:-its own}, clones: $clones" >>'${starts}'
      [ -z "$init" ] || { rm '${data}/mysql/user.frm'; exit 0; }
      trap 'exit 0' TERM; while :; do read -r -t 1 _ <> <(:); done`,
    );
    chmodSync(MYSQLD, 0o755);
    const child = spawn('bash', [join(pod.env.CONFIG, 'run.sh')], {
      env: { ...pod.env, MYSQLD, MYSQL: 'false', MYSQLD_VERSION: '8.0.36' },
      stdio: 'ignore',
    });
    const ended = once(child, 'exit');
    cleanup.defer(async () => {
      child.kill('SIGTERM');
      await ended;
    });
    const reported = () => (existsSync(starts) ? readFileSync(starts, 'utf8').trim().split('\n') : []);
    await eventually('the server has started twice', 20, async () => reported().length >= 2);
    assert.deepEqual(reported(), ['init file: SHUTDOWN;, clones: no', 'init file: its own, clones: yes']);
  });
});

describe('stop.sh, which the kubelet runs before it ends a member', () => {
  const stopping = (pod: ReturnType<typeof aPod>, age: number, state: string) => {
    writeFileSync(join(pod.run, 'state'), `${Math.floor(Date.now() / 1_000) - age} ${state}\n`);
    return pod.bash('stop.sh');
  };

  test('the preStop hook stop.sh tells the agent that the member is stopping, and waits for its answer', async () => {
    using pod = aPod();
    let hasEnded = false;
    // Date the agent's state file in the future, so that stop.sh does not consider it stale on a slow
    // machine.
    const ended = stopping(pod, -60, 'ONLINE PRIMARY 0 3').then(() => {
      hasEnded = true;
    });
    await eventually('it asks', 10, async () => existsSync(join(pod.run, 'stopping')));
    await pause(200);
    assert.equal(hasEnded, false);
    rmSync(join(pod.run, 'stopping'));
    await ended;
  });

  test('the preStop hook stop.sh does not wait for the agent if the agent never ran, has stopped updating its state file, or reports mysqld as down', async () => {
    using pod = aPod();
    assert.equal((await pod.bash('stop.sh')).stderr, '');
    await stopping(pod, -60, 'DOWN - 0 0');
    assert.equal(existsSync(join(pod.run, 'stopping')), false);
    await stopping(pod, 6, 'ONLINE PRIMARY 0 3');
  });
});

describe('probe.sh, the readiness probe', () => {
  const NOW = 1_000;
  const ready = (pod: ReturnType<typeof aPod>, age: number, state: string) => {
    writeFileSync(join(pod.run, 'state'), `${NOW - age} ${state}\n`);
    // Override printf to fix the time, because the script reads the clock with `printf -v`.
    Object.assign(pod.env, { 'BASH_FUNC_printf%%': `() { builtin printf -v "$2" ${NOW}; }` });
    return pod.bash('probe.sh').then(
      () => true,
      () => false,
    );
  };
  test('the readiness probe passes only if the member was ONLINE with a reachable majority within the last five seconds', async () => {
    using pod = aPod();
    assert.equal(await ready(pod, 0, 'ONLINE SECONDARY 0 3'), true);
    assert.equal(await ready(pod, 5, 'ONLINE PRIMARY 1 3'), true);
    assert.equal(await ready(pod, 0, 'ONLINE PRIMARY 2 3'), false);
    assert.equal(await ready(pod, 0, 'RECOVERING SECONDARY 0 3'), false);
    assert.equal(await ready(pod, 0, 'DOWN - 0 0'), false);
    assert.equal(await ready(pod, 6, 'ONLINE PRIMARY 0 3'), false);
  });
});
