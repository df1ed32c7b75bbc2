/** Starts real servers on this machine through their pods' scripts, alone or as a group of three. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { MysqlMembers, type MysqlMembersOptions } from '../../../src/mysql/client/members-client.ts';
import type { Access, Member } from '../../../src/mysql/members-interface.ts';
import { GROUP_NAME, type Group } from '../../contract/group.ts';
import { eventually } from '../../support/eventually.ts';
import { CERTIFICATES } from '../../support/pair.ts';
import { INSTALLED, type Installation } from './installation.ts';
import { freePorts, Pod, podFolder, removeFolder } from './pod.ts';
import { saveLogs } from './server-logs.ts';
import { sharedTemplate } from './template.ts';

export const ROOT_PASSWORD = 'the root’s "own" $word';

/**
 * The operator's own MySQL accounts. Their passwords have quotes, backslashes and other characters that are
 * hard to escape.
 */
export const ACCESS: Access = {
  operator: { user: 'mysql_operator', password: `o'p"e\\r $ätor` },
  replication: { user: 'mysql_replication', password: `r'e"p\\l $ï/` },
  groupName: GROUP_NAME,
  certificates: CERTIFICATES,
};

/** The accounts of a second Mysql, whose passwords differ from those in `ACCESS`. */
export const OTHER_ACCESS: Access = {
  operator: { user: 'mysql_operator', password: 'other operator' },
  replication: { user: 'mysql_replication', password: 'other replication' },
  groupName: GROUP_NAME,
  certificates: CERTIFICATES,
};

/**
 * Creates pods in one temporary folder. Only the first pod of a test run initialises a data directory, and
 * the others start from a copy of it.
 */
export class Machine implements AsyncDisposable {
  readonly folder: string;
  readonly #pods: Pod[] = [];
  readonly #image: Installation | undefined;
  readonly access: Access;
  /** Lines of my.cnf for the pods that are made from now on. */
  settings: readonly string[] = [];
  #template: Promise<string> | undefined;

  private constructor(folder: string, image: Installation | undefined, access: Access) {
    this.folder = folder;
    this.#image = image;
    this.access = access;
  }

  /** `image` is the MySQL installation that new pods run, and `access` has the passwords of their Secret. */
  static async create(
    image: Installation | undefined = INSTALLED,
    access: Access = ACCESS,
  ): Promise<Machine> {
    return new Machine(await podFolder(), image, access);
  }

  /**
   * Keeps the pods' files on disk. Tests with a memory limit need this, because a tmpfs counts against it.
   */
  static async onDisk(): Promise<Machine> {
    return new Machine(await podFolder('/var/tmp'), INSTALLED, ACCESS);
  }

  async pod(ordinal: number, notifyUrl?: string): Promise<Pod> {
    const [port = assert.fail(), xcomPort = assert.fail()] = await freePorts(2);
    const pod = new Pod({
      folder: join(this.folder, `${this.#pods.length}`),
      ordinal,
      port,
      xcomPort,
      access: this.access,
      rootPassword: ROOT_PASSWORD,
      ...(notifyUrl ? { notifyUrl } : {}),
    });
    pod.image = this.#image;
    pod.settings = this.settings;
    this.#pods.push(pod);
    return pod;
  }

  /** Creates a pod with an initialised data directory, without starting it. */
  async prepared(ordinal: number, notifyUrl?: string): Promise<Pod> {
    // Leave the certificates out of the key under which the initialised data directory is cached. Each test
    // process has its own, and they are not stored in the data directory.
    const recipe = [this.#image, { ...this.access, certificates: [] }];
    this.#template ??= sharedTemplate(recipe, () => this.#makeTemplate());
    const pod = await this.pod(ordinal, notifyUrl);
    await pod.prepare(await this.#template);
    return pod;
  }

  /** Creates and starts a pod, and waits until its server accepts connections. */
  async started(ordinal: number, notifyUrl?: string): Promise<Pod> {
    const pod = await this.prepared(ordinal, notifyUrl);
    pod.start();
    await answers(pod);
    return pod;
  }

  /** Returns a data directory fresh from `mysqld --initialize`, on which no server has run. */
  async emptyData(): Promise<string> {
    const { mysqld, options } = this.#image ?? assert.fail('there is no mysqld');
    const data = join(this.folder, 'empty');
    const all = [...options.map((option) => `--${option}`), `--datadir=${data}`];
    await promisify(execFile)(mysqld, ['--no-defaults', '--initialize-insecure', ...all]);
    return data;
  }

  async #makeTemplate(): Promise<string> {
    const pod = await this.pod(0);
    await pod.prepare();
    pod.start();
    await answers(pod);
    await pod.stop();
    // Remove auto.cnf, so that each server that starts from a copy of this data directory gets its own
    // server_uuid.
    await rm(join(pod.data, 'auto.cnf'));
    return pod.data;
  }

  /** Ends these pods and removes their data. */
  async remove(pods: readonly Pod[]): Promise<void> {
    for (const pod of pods) await pod.kill();
    for (const pod of pods) await removeFolder(pod.folder);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const pod of this.#pods) await pod.kill();
    await removeFolder(this.folder);
    saveLogs(this.#pods);
  }
}

export async function answers(pod: Pod, seconds = 60): Promise<void> {
  await eventually(`${pod.member.name} answers`, seconds, async () => {
    if (!pod.running) throw new Error(`it ended:\n${pod.log}`);
    return (await pod.sql('SELECT 1')).length === 1;
  });
}

/** Returns the Group Replication state that a member reports for itself, such as ONLINE. */
export async function stateOf(pod: Pod): Promise<unknown> {
  const [own] = await pod.sql(
    'SELECT MEMBER_STATE AS state FROM performance_schema.replication_group_members WHERE MEMBER_ID = @@server_uuid',
  );
  return own?.state ?? 'OFFLINE';
}

/**
 * Returns the reconciler's SQL adapter for these pods. Its deadline allows for all servers sharing one
 * machine.
 */
export const membersOf = (...pods: readonly Pod[]): MysqlMembers => membersWith({}, pods);

export const membersWith = (options: MysqlMembersOptions, pods: readonly Pod[]): MysqlMembers => {
  const podOf = ({ ordinal }: Member) => pods[ordinal] ?? assert.fail(`no pod ${ordinal}`);
  return new MysqlMembers({
    portOf: (member) => podOf(member).port,
    xcomPortOf: (member) => podOf(member).xcomPort,
    deadline: 5_000,
    ...options,
  });
};

/**
 * Kills a joining member at the moment when the group of `alone` already needs it for a majority, but does
 * not list it yet. That window lasts a few tenths of a second. So the joiner runs in short slices between
 * SIGCONT and SIGSTOP, and after each slice the test checks whether the group still reaches consensus.
 */
export const killWhileJoining = (joiner: Pod, alone: Pod, join: () => Promise<void>): Promise<true> =>
  eventually(`${joiner.member.name} is killed while it joins`, 240, async () => {
    join().catch(() => undefined);
    await pause(40);
    await joiner.signal('SIGSTOP');
    const needed = !(await agrees(alone));
    const [{ members } = assert.fail()] = await alone.sql(
      'SELECT COUNT(*) AS members FROM performance_schema.replication_group_members',
    );
    await joiner.signal(needed && members === 1 ? 'SIGKILL' : 'SIGCONT');
    if (members !== 1) await joiner.sql('STOP GROUP_REPLICATION');
    return needed && members === 1 && !(await agrees(alone));
  });

/**
 * Returns whether this member's group reaches consensus within the next three seconds. A working group does
 * so every second, even when idle.
 */
function agrees(pod: Pod): Promise<boolean> {
  const began = performance.now();
  return eventually('it is known whether the group agrees', 30, async () => {
    const [{ seconds } = assert.fail()] = await pod.sql(
      'SELECT TIMESTAMPDIFF(MICROSECOND, VARIABLE_VALUE, UTC_TIMESTAMP(6)) / 1e6 AS seconds' +
        " FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Gr_last_consensus_end_timestamp'",
    );
    const passed = (performance.now() - began) / 1_000;
    if (Number(seconds) < passed) return { agreed: true };
    return passed > 3 && { agreed: false };
  }).then(({ agreed }) => agreed);
}

/**
 * Returns three real pods for the tests that run against both real and simulated members. Only the first
 * `size` pods are started.
 */
export async function realGroup(machine: Machine, size = 3): Promise<Group> {
  const make = (ordinal: number) => (ordinal < size ? machine.started(ordinal) : machine.pod(ordinal));
  const pods = await Promise.all([make(0), make(1), make(2)]);
  const podOf = (member: Member): Pod => pods[member.ordinal] ?? assert.fail(member.name);
  let written = 0;
  const transaction = () => `CREATE DATABASE written_${++written}`;
  return {
    // Allow Group Replication commands 20 s, because these tests expect a command to have finished when its
    // call returns.
    members: membersWith({ timeout: 20_000 }, pods),
    access: ACCESS,
    all: [pods[0].member, pods[1].member, pods[2].member],
    kill: (member) => podOf(member).signal('SIGKILL'),
    killWhileCloning: async (member, order) => {
      const pod = podOf(member);
      // Slow the clone down, so that the test can kill the server while it is still copying files.
      await pod.sql('SET GLOBAL clone_max_data_bandwidth = 10');
      const ordered = order();
      await eventually('it copies files', 60, async () => {
        const [stage] = await pod.sql(
          "SELECT STATE AS state FROM performance_schema.clone_progress WHERE STAGE = 'FILE COPY'",
        );
        return stage?.state === 'In Progress';
      });
      await pod.signal('SIGKILL');
      await ordered;
    },
    killWhileJoining: async (member, alone, order) => {
      await killWhileJoining(podOf(member), podOf(alone), order);
    },
    pause: (member) => podOf(member).signal('SIGSTOP'),
    resume: (member) => podOf(member).signal('SIGCONT'),
    write: (member) =>
      Promise.race([
        podOf(member)
          .sql(transaction())
          .then(
            () => true,
            () => false,
          ),
        pause(30_000, false, { ref: false }),
      ]),
    writeErrant: async (member) => {
      await podOf(member).sql(
        'SET GLOBAL super_read_only = OFF',
        transaction(),
        'SET GLOBAL super_read_only = ON',
      );
    },
    blockDdl: async (primary) => {
      const pod = podOf(primary);
      await pod.sql('CREATE DATABASE held', 'CREATE TABLE held.t (id INT PRIMARY KEY)');
      const holder = await pod.connect();
      for (const statement of ['BEGIN', 'INSERT INTO held.t VALUES (1)']) await holder.query(statement);
      pod.sql('ALTER TABLE held.t ADD COLUMN added INT').catch(() => undefined);
    },
    // Each check logs in and reads a whole report, and many waits last as long as one of MySQL's timeouts.
    until: (what, seconds, ask) =>
      eventually(what, seconds, ask, { pauseMs: (elapsedMs) => Math.min(200 + elapsedMs / 8, 1_000) }),
    [Symbol.asyncDispose]: () => machine.remove(pods),
  };
}
