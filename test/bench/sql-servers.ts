/**
 * Starts the servers that `bench:sql` compares: plain servers with MySQL's defaults, and members as their
 * pods run them. All begin with a copy of the same data.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { scriptKeys } from '../../src/controller/desired/config-map-scripts.ts';
import { Container } from '../../src/dev/fakes/processes/index.ts';
import { storageSettings } from '../../src/mysql/config/my-cnf.ts';
import { scriptsIn } from '../../src/mysql/load-scripts.ts';
import { AGENT_MIB, AGENT_SHARE, Cgroup } from '../mysqld/support/cgroup.ts';
import { ACCESS, answers, type Machine, membersOf } from '../mysqld/support/group.ts';
import { INSTALLED } from '../mysqld/support/installation.ts';
import { freePorts, type Pod, removeFolder, sqlAs } from '../mysqld/support/pod.ts';
import { eventually } from '../support/eventually.ts';
import { sysbench, TABLES, USER } from '../support/sysbench.ts';

/** The SQL ports of a set of servers. The primary's port comes first. */
export type Ports = readonly number[];

export interface Bench {
  readonly machine: Machine;
  readonly data: string;
  readonly cleanup: AsyncDisposableStack;
}

const { signal } = new AbortController();
const VOLUME_BYTES = 20 * 2 ** 30;

export const sqlOn = (port: number, ...statements: string[]) => sqlAs(USER, '', port, statements);

export async function start(data: string, port: number, settings: readonly string[]): Promise<Container> {
  const { mysqld, options } = INSTALLED ?? assert.fail();
  const own = [
    `datadir=${data}`,
    `port=${port}`,
    `socket=${data}.sock`,
    'bind_address=127.0.0.1',
    'loose_mysqlx=OFF',
    'secure_file_priv=NULL',
  ];
  const command = [mysqld, '--no-defaults', ...[...options, ...own, ...settings].map((one) => `--${one}`)];
  let log = '';
  const server = new Container({
    command,
    env: process.env,
    log: (text) => {
      log += text;
    },
  });
  await eventually('the server answers', 120, async () => {
    assert.ok(server.running, log);
    return sqlAs('root', '', port, ['DO 0']);
  });
  return server;
}

export async function loadedData(
  machine: Machine,
  rows: number,
  layout: readonly string[] = [],
): Promise<string> {
  const data = await machine.emptyData();
  const [port = 0] = await freePorts(1);
  const server = await start(data, port, [
    'skip_log_bin',
    'innodb_buffer_pool_size=2G',
    'innodb_doublewrite=OFF',
  ]);
  await sqlAs('root', '', port, [
    'CREATE DATABASE sbtest',
    `CREATE USER ${USER}`,
    `GRANT ALL ON *.* TO ${USER}`,
  ]);
  await sysbench(port, rows, ['oltp_read_write', `--threads=${TABLES}`, ...layout, 'prepare']);
  server.signal('SIGTERM');
  await server.ended;
  await rm(join(data, 'auto.cnf'));
  return data;
}

export async function plainServer(
  { machine, data, cleanup }: Bench,
  settings: readonly string[] = [],
): Promise<Ports> {
  const copy = await mkdtemp(join(machine.folder, 'plain-'));
  cleanup.defer(() => removeFolder(copy));
  await cp(data, copy, { recursive: true });
  const [port = 0] = await freePorts(1);
  const server = await start(copy, port, settings);
  cleanup.defer(() => server.kill());
  return [port];
}

const online = (port: number, members: number) =>
  eventually(`${members} are ONLINE`, 120, async () => {
    const query = "SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'ONLINE'";
    return (await sqlOn(port, query)).length === members;
  });

/**
 * Starts a plain Group Replication group of three servers as a baseline. It has only the settings that the
 * MySQL manual requires, so the servers use no TLS between them.
 */
export async function defaultGroup(bench: Bench): Promise<Ports> {
  const addresses = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const ports: number[] = [];
  for (const [index, address] of addresses.entries()) {
    const [port = 0] = await plainServer(bench, [
      `server_id=${index + 1}`,
      'report_host=127.0.0.1',
      'gtid_mode=ON',
      'enforce_gtid_consistency=ON',
      'plugin_load_add=group_replication.so',
      `group_replication_group_name=${ACCESS.groupName}`,
      'group_replication_start_on_boot=OFF',
      'group_replication_communication_stack=XCOM',
      `group_replication_local_address=${address}`,
      `group_replication_group_seeds=${addresses[0]}`,
      `group_replication_bootstrap_group=${index === 0}`,
    ]);
    await sqlOn(port, `START GROUP_REPLICATION USER = '${USER}'`);
    await online(port, ports.push(port));
  }
  return ports;
}

export interface MemberOptions {
  readonly size: number;
  /** The memory limit of each member, in MiB. */
  readonly limit?: number;
  /**
   * If set, each member's cgroup limit is lowered by this many MiB after the member has sized its buffers for
   * the full `limit`.
   */
  readonly taken?: number;
  readonly config?: Readonly<Record<string, string>>;
  readonly env?: NodeJS.ProcessEnv;
  /** A checkout of another commit, whose pod scripts and agent the members run. */
  readonly checkout?: string | undefined;
}

async function runFrom(checkout: string, pod: Pod): Promise<void> {
  pod.agentProgram = join(checkout, 'functions/agent/main.ts');
  for (const [key, text] of Object.entries(scriptKeys(scriptsIn(join(checkout, 'src/mysql/scripts')))))
    await writeFile(join(pod.folder, 'config', key), text);
}

/**
 * Drops a folder's files from the page cache. A member could otherwise use cached pages that do not count
 * against its own memory limit.
 */
function dropFromPageCache(folder: string): void {
  execFileSync('sync', ['--file-system', folder]);
  execFileSync('find', [folder, ...'-type f -exec dd if={} iflag=nocache count=0 status=none ;'.split(' ')]);
}

export const members = async (bench: Bench, options: MemberOptions): Promise<Ports> =>
  (await memberPods(bench, options)).map(({ port }) => port);

/** Starts members with the benchmark's data, and returns their pods. The first one is the primary. */
export async function memberPods(
  { machine, data, cleanup }: Bench,
  { size, limit, taken = 0, config = {}, env, checkout }: MemberOptions,
): Promise<Pod[]> {
  const pods: Pod[] = [];
  for (let ordinal = 0; ordinal < size; ordinal += 1) {
    const pod = await machine.pod(ordinal);
    pods.push(pod);
    if (limit) pod.cgroup = new Cgroup(limit - AGENT_MIB);
    cleanup.defer(async () => {
      await machine.remove([pod]);
      await eventually('its processes are gone', 30, async () => pod.cgroup?.[Symbol.dispose]() ?? true);
    });
    await pod.prepare(data);
    dropFromPageCache(pod.data);
    if (size === 1) await pod.expectStandalone();
    if (checkout) await runFrom(checkout, pod);
    await pod.configure(config);
    await writeFile(join(pod.folder, 'config', 'storage'), storageSettings(VOLUME_BYTES, undefined, config));
    // Override EXTRA_CONFIG, so that the member does not get the small buffers of test servers.
    pod.start('run.sh', {
      ...AGENT_SHARE,
      ...env,
      EXTRA_CONFIG: [...(INSTALLED?.options ?? []), 'bind_address=127.0.0.1'].join('\n'),
    });
  }
  for (const pod of pods) await answers(pod);
  const [primary = assert.fail(), ...others] = pods;
  const orders = membersOf(...pods);
  await orders.bootstrap(
    primary.member,
    ACCESS,
    { expected: '', ...(size === 1 ? { standalone: true } : {}) },
    signal,
  );
  await eventually(
    'it takes writes',
    60,
    async () => (await primary.sql('SELECT 1 WHERE NOT @@read_only')).length > 0,
  );
  for (const { member, port } of others) {
    await orders.join(member, ACCESS, [primary.member], signal);
    await online(port, member.ordinal + 1);
  }
  if (limit) for (const pod of pods) pod.cgroup?.setLimit(limit - AGENT_MIB - taken);
  return pods;
}
