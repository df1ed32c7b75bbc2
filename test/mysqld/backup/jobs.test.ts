/**
 * Tests the scripts of the backup and restore Jobs against real servers. Each pod here stands for a Job and
 * its volume.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { cp, mkdir, readdir, readFile, rename, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { createConnection } from 'mysql2/promise';
import { backupJob } from '../../../src/controller/features/backup/desired-cronjobs.ts';
import { withoutMarkers } from '../../../src/mysql/group/timeline-marker-gtids.ts';
import { count } from '../../../src/mysql/gtid.ts';
import { eventually } from '../../support/eventually.ts';
import { aMysql } from '../../support/settings.ts';
import { Cgroup, noCgroup } from '../support/cgroup.ts';
import { clientsOf } from '../support/clients.ts';
import { caughtUp, contentOf, executedOn } from '../support/content.ts';
import { writable } from '../support/defaults.ts';
import { ACCESS, answers, Machine, membersOf, OTHER_ACCESS, stateOf } from '../support/group.ts';
import { heldLink } from '../support/held-link.ts';
import { INSTALLED, noMysqld, uncached, without } from '../support/installation.ts';
import { runJob } from '../support/job.ts';
import { operatorOf } from '../support/operator.ts';
import { freePorts, type Pod } from '../support/pod.ts';

const { signal } = new AbortController();
const skip = noMysqld || without('clone', '8.0.17');
/** Slows a clone down, so that it lasts long enough to log its progress. */
const SLOW = ['loose_clone_max_data_bandwidth = 10'];

const at = (pod: Pod, ...path: string[]): string => join(pod.folder, 'volume', ...path);
const leave = async (pod: Pod, name: string, text: string): Promise<void> => {
  await mkdir(at(pod, 'job'), { recursive: true });
  await writeFile(at(pod, 'job', name), `${text}\n`);
};
const factsOf = async (pod: Pod): Promise<Readonly<Record<string, string>>> => {
  const lines = (await readFile(at(pod, 'job', 'facts'), 'utf8')).trimEnd().split('\n');
  return Object.fromEntries(lines.map((line) => /^(\w+)=(.*)$/.exec(line)?.slice(1) ?? assert.fail(line)));
};
const donor = ({ port }: Pick<Pod, 'port'>): string => `127.0.0.1:${port}`;

/** Prepares the pod of a Job that may clone the given members. */
async function jobFor(machine: Machine, ...donors: readonly Pick<Pod, 'port'>[]): Promise<Pod> {
  const pod = await machine.pod(0);
  await pod.prepare();
  await leave(pod, 'donors', donors.map(donor).join('\n'));
  return pod;
}

/** Starts a server that has the table app.t with one row. */
async function serverWithData(machine: Machine): Promise<Pod> {
  const pod = await machine.started(0);
  await pod.sql(
    'SET GLOBAL super_read_only = OFF',
    'CREATE DATABASE app',
    'CREATE TABLE app.t (v INT PRIMARY KEY)',
    'INSERT INTO app.t VALUES (1)',
  );
  return pod;
}

/** Keeps a donor busy with a clone into another server. A donor serves only one clone at a time. */
async function busy(machine: Machine, server: Pod): Promise<AsyncDisposable> {
  const other = await machine.started(2);
  const link = await heldLink(server.port);
  const connection = await other.connect();
  const [folder, password] = [join(other.folder, 'clone'), connection.escape(ACCESS.replication.password)];
  await connection.query(`SET GLOBAL clone_valid_donor_list = '${donor(link)}'`);
  const clone = connection.query(
    `CLONE INSTANCE FROM mysql_replication@'127.0.0.1':${link.port} IDENTIFIED BY ${password} DATA DIRECTORY = '${folder}' REQUIRE SSL`,
  );
  await Promise.race([clone, link.untilHeld()]);
  return {
    async [Symbol.asyncDispose]() {
      await machine.remove([other]);
      link[Symbol.dispose]();
    },
  };
}

describe('a copy of a live group', { skip }, () => {
  test('a clone of a group under writes is consistent as of one moment, and restores as another cluster with its own passwords', async () => {
    await using elsewhere = await Machine.create(INSTALLED, OTHER_ACCESS);
    const group = [await elsewhere.started(0), await elsewhere.started(1)] as const;
    const members = membersOf(...group);
    await members.bootstrap(group[0].member, OTHER_ACCESS, { expected: '' }, signal);
    await writable(group[0]);
    await members.join(group[1].member, OTHER_ACCESS, [group[0].member], signal);
    await eventually('both are ONLINE', 60, async () => (await stateOf(group[1])) === 'ONLINE');
    await group[0].sql(
      'CREATE DATABASE app',
      'CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY, v VARBINARY(2000))',
      'CREATE TABLE app.`odd ``näme` (id INT AUTO_INCREMENT PRIMARY KEY)',
    );
    /**
     * Returns the number of transactions minus the number of rows. It is constant in a consistent copy,
     * because each transaction writes one row.
     */
    const rowsAndTransactions = async (pod: Pod): Promise<number> => {
      const [{ rows } = assert.fail()] = await pod.sql('SELECT COUNT(*) AS `rows` FROM app.t');
      return count(withoutMarkers(await executedOn(pod))) - Number(rows);
    };
    const constant = await rowsAndTransactions(group[0]);

    const backup = await jobFor(elsewhere, group[1]);
    backup.settings = SLOW;
    {
      await using writers = clientsOf(
        group[0],
        4,
        (server) => server.query('INSERT INTO app.t (v) VALUES (RANDOM_BYTES(1000))'),
        40,
      );
      await backup.finish('clone.sh', { LOOK: '1' });
      assert.ok(writers.done > 100, `${writers.done} writes, ${writers.error}`);
      assert.equal(writers.error, '');
    }
    assert.match(backup.log, /copied \d+ of \d+ MiB/);
    assert.deepEqual(await readdir(at(backup)), ['copy', 'job']);
    const facts = await factsOf(backup);
    assert.equal(facts.VERSION, INSTALLED?.version);
    assert.equal(facts.VAR_innodb_page_size, '16384');
    await elsewhere.remove(group);

    await using machine = await Machine.create();
    const pods = [await machine.pod(0), await machine.pod(1)] as const;
    for (const pod of pods) await pod.prepare();
    await leave(pods[0], 'promised', facts.GTID_EXECUTED ?? '');
    await rename(at(backup, 'copy'), at(pods[0], 'copy'));
    await pods[0].finish('adopt.sh');
    assert.deepEqual(await readdir(at(pods[0])), ['data']);
    for (const pod of pods) {
      pod.start();
      await answers(pod);
    }
    assert.equal(await rowsAndTransactions(pods[0]), constant);

    const operator = operatorOf(pods);
    operator.apply();
    await operator.until('Healthy');
    assert.equal(operator.primary(), 'db-0');
    await pods[0].sql("INSERT INTO app.t (v) VALUES ('since')");
    await operator.until('Healthy');
    await caughtUp(pods[1], pods[0]);
    assert.deepEqual(await contentOf(pods[1]), await contentOf(pods[0]));
  });
});

describe('names outside Latin-1, in an image without LANG,', { skip }, () => {
  test('database and table names outside Latin-1 appear intact in errors and survive a restore, in an image without LANG', async () => {
    await using machine = await Machine.create();
    const server = await serverWithData(machine);
    await server.sql(
      'CREATE DATABASE `商店`',
      'CREATE TABLE `商店`.`заказы` (v INT NOT NULL)',
      'INSERT INTO `商店`.`заказы` VALUES (7)',
      "CREATE USER mover IDENTIFIED BY 'secret'",
      'GRANT SELECT, BACKUP_ADMIN ON *.* TO mover',
    );
    const job = await jobFor(machine);
    const source = { DONORS: donor(server), CLONE_USER: 'mover', CLONE_PASSWORD: 'secret' };
    await assert.rejects(job.finish('clone.sh', source), /商店\.заказы has no primary key/);
    assert.equal(job.log.match(/copying the data/g)?.length, 1, 'another try would not help');
    await server.sql('ALTER TABLE `商店`.`заказы` ADD PRIMARY KEY (v)');
    await job.finish('clone.sh', source);
    await job.finish('adopt.sh');
    job.start();
    await answers(job);
    assert.deepEqual(await job.sql('SELECT v FROM `商店`.`заказы`'), [{ v: 7 }]);
  });
});

describe('clone.sh', { skip }, () => {
  let machine: Machine;
  let server: Pod;
  before(async () => {
    machine = await Machine.create();
    server = await serverWithData(machine);
  });
  after(() => machine?.[Symbol.asyncDispose]());

  test('clone.sh moves on to the next donor at once when one is busy or unreachable', async () => {
    const other = await machine.started(1);
    const [gone = assert.fail()] = await freePorts(1);
    const job = await jobFor(machine);
    await leave(job, 'donors', [donor(server), `127.0.0.1:${gone}`, donor(other)].join('\n'));
    {
      await using _ = await busy(machine, server);
      await job.finish('clone.sh');
    }
    assert.match(job.log, /no copy from \S+: ERROR 3862 .* 3634 : Too many concurrent clone operations/);
    assert.match(
      job.log,
      /no copy from \S+: ERROR 2003 .*\n.*copying the data of \S+\n(?:.* copied \d.*\n)*.*starting a server on the copy/,
    );
    await machine.remove([job, other]);
  });

  test("a backup's clone runs with spec.backup.cloneMiBPerSecond as its bandwidth limit", async () => {
    const backup = { store: { bucket: 'backups' }, cloneMiBPerSecond: 8 };
    const { spec } = backupJob(aMysql({ backup }), backup, 'operator');
    const containers =
      spec?.jobTemplate.spec?.template.spec?.initContainers?.filter(({ name }) => name === 'clone') ?? [];
    using link = await heldLink(server.port);
    const job = await jobFor(machine, link);
    // The test reads the limit and does not time the clone, because MySQL starts to throttle only after a
    // burst that is as large as this donor.
    const readLimit = async () => {
      await link.untilHeld();
      const socketPath = join(job.folder, 'run', 'mysqld.sock');
      const recipient = await createConnection({ socketPath, user: 'mysql' });
      const [rows] = await recipient.query('SELECT @@clone_max_data_bandwidth AS mibPerSecond');
      await recipient.end();
      return rows;
    };
    const [rows] = await Promise.all([
      readLimit().finally(link.release),
      runJob(job, { template: { spec: { containers } } }, {}, { MYSQL_EMPTY_SCRATCH: '' }),
    ]);
    assert.deepEqual(rows, [{ mibPerSecond: 8 }]);
    await machine.remove([job]);
  });

  test('clone.sh waits while all donors are busy with other clones', async () => {
    const job = await jobFor(machine, server);
    {
      await using _ = await busy(machine, server);
      job.start('clone.sh');
      await eventually('it waits', 60, async () => {
        assert.match(job.log, /Too many.*Too many/s);
        return true;
      });
    }
    await job.finished();
    await machine.remove([job]);
  });

  test('clone.sh starts over with another donor when its donor vanishes during the clone', async () => {
    const other = await serverWithData(machine);
    using link = await heldLink(other.port);
    const job = await jobFor(machine, link, server);
    job.start('clone.sh', { SILENT: '4' });
    await link.untilHeld();
    await other.kill();
    link[Symbol.dispose]();
    await job.finished();
    assert.match(job.log, /no copy from \S+: it has vanished/);
    await machine.remove([job, other]);
  });

  test('clone.sh starts over with the same donor when that server restarts during the clone', async () => {
    using link = await heldLink(server.port);
    const job = await jobFor(machine, link);
    job.start('clone.sh');
    await link.untilHeld();
    await server.signal('SIGKILL');
    link.release();
    await job.finished();
    assert.match(job.log, /no copy from \S+: ERROR 3862/);
    await machine.remove([job]);
  });

  test('clone.sh fails with the connection error when no donor answers', async () => {
    const [gone = assert.fail()] = await freePorts(1);
    const job = await jobFor(machine);
    await leave(job, 'donors', `127.0.0.1:${gone}`);
    await assert.rejects(
      job.finish('clone.sh', { SILENT: '2' }),
      /^Error: no copy from \S+: ERROR 2003 .*Can't connect/,
    );
    await machine.remove([job]);
  });

  test('clone.sh can be killed at any stage, and its next run completes the clone', async () => {
    using link = await heldLink(server.port);
    const job = await jobFor(machine, link);
    for (const file of ['job/recipient/mysql', 'copy/#clone', 'copy/auto.cnf']) {
      // copy/auto.cnf appears only after the clone has finished, so stop holding the clone back before
      // waiting for it.
      if (file === 'copy/auto.cnf') link.release();
      job.start('clone.sh');
      await eventually(file, 90, async () => existsSync(at(job, file)));
      await job.kill();
      assert.equal(existsSync(at(job, 'job', 'facts')), false);
    }
    await job.finish('clone.sh');
    await machine.remove([job]);
  });

  test('clone.sh exits within 5 s of SIGTERM and leaves no mysqld running', async () => {
    using link = await heldLink(server.port);
    const job = await jobFor(machine, link);
    job.start('clone.sh');
    await link.untilHeld();
    const pid = await job.mysqldPid();
    const ending = performance.now();
    assert.equal(await job.stop(), 143);
    assert.ok(performance.now() - ending < 5_000);
    await eventually('its server is gone', 5, async () => !existsSync(`/proc/${pid}`));
    await machine.remove([job]);
  });

  test('clone.sh names the memory limit when its mysqld runs out of memory', { skip: noCgroup }, async () => {
    await using onDisk = await Machine.onDisk();
    const job = await jobFor(onDisk, server);
    job.image = uncached();
    using small = new Cgroup(64);
    job.cgroup = small;
    await assert.rejects(
      job.finish('clone.sh'),
      /more memory than the limit, spec\.resources\.limits\.memory$/,
    );
    await machine.remove([job]);
  });

  test('clone.sh refuses a donor with another lower_case_table_names before it copies, and says what to set', async () => {
    const job = await jobFor(machine, server);
    await job.configure({ lower_case_table_names: '1' });
    await assert.rejects(
      job.finish('clone.sh'),
      /lower_case_table_names is 0 there and 1 here.* with lower_case_table_names: "0" in spec\.config$/,
    );
    assert.deepEqual(await readdir(at(job)), ['job']);
    await machine.remove([job]);
  });
});

describe('a copy of a server elsewhere', { skip }, () => {
  test('when cloning from an external server, clone.sh names each missing privilege, plugin or primary key with its fix; once they are fixed, the copy starts a group', async () => {
    await using elsewhere = await Machine.create(INSTALLED, OTHER_ACCESS);
    const source = await elsewhere.started(0);
    // Writes without the binary log, so that the data has no GTIDs.
    const unlogged = (...statements: string[]) => source.sql('SET SESSION sql_log_bin = 0', ...statements);
    await unlogged(
      'SET GLOBAL super_read_only = OFF',
      'CREATE DATABASE app',
      'CREATE TABLE app.t (v INT PRIMARY KEY)',
      'INSERT INTO app.t VALUES (7)',
      'CREATE TABLE app.log (v INT NOT NULL) ENGINE = CSV',
      "CREATE USER 'mover'@'%' IDENTIFIED BY 'it''s'",
      // The source has a replication channel of its own, which the restored group must not keep.
      "CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'nowhere' FOR CHANNEL 'old'",
    );
    await using machine = await Machine.create();
    const pods = [await machine.pod(0), await machine.pod(1)] as const;
    for (const pod of pods) await pod.prepare();
    const clone = (CLONE_PASSWORD = "it's") =>
      pods[0].finish('clone.sh', { DONORS: donor(source), CLONE_USER: 'mover', CLONE_PASSWORD });
    await assert.rejects(clone('wrong'), /1045 .*Check the Secret that spec\.restore\.server names/);
    await assert.rejects(clone(), /1227 .* Run there: GRANT BACKUP_ADMIN ON \*\.\* TO 'mover'@'%'$/);
    await unlogged("GRANT BACKUP_ADMIN ON *.* TO 'mover'@'%'", 'UNINSTALL PLUGIN clone');
    await assert.rejects(clone(), /1524 .* Run there: INSTALL PLUGIN clone SONAME 'mysql_clone\.so'$/);
    await unlogged("INSTALL PLUGIN clone SONAME 'mysql_clone.so'");
    await assert.rejects(
      clone(),
      /app\.log is a table of CSV, whose rows cannot be copied: ALTER TABLE app\.log ENGINE = InnoDB$/,
    );
    await unlogged('ALTER TABLE app.log ENGINE = InnoDB');
    await assert.rejects(clone(), /app\.log has no primary key: give it one$/);
    // A unique key on a NOT NULL column counts as a primary key.
    await unlogged('ALTER TABLE app.log ADD UNIQUE (v)');
    await clone();
    await pods[0].finish('adopt.sh');

    for (const pod of pods) {
      pod.start();
      await answers(pod);
    }
    const operator = operatorOf(pods);
    operator.apply();
    await operator.until('Healthy');
    assert.deepEqual(await pods[1].sql('SELECT v FROM app.t'), [{ v: 7 }]);
    await pods[0].sql('INSERT INTO app.log VALUES (8)');
    await operator.until('Healthy');
    const channels = await pods[0].sql(
      'SELECT CHANNEL_NAME AS name FROM performance_schema.replication_connection_configuration',
    );
    assert.ok(!channels.some(({ name }) => name === 'old'));
    await caughtUp(pods[1], pods[0]);
    assert.deepEqual(await contentOf(pods[1]), await contentOf(pods[0]));
  });
});

describe('adopt.sh', { skip }, () => {
  let machine: Machine;
  /** The pod of a Job that has cloned a server. */
  let copied: Pod;
  before(async () => {
    machine = await Machine.create();
    const server = await serverWithData(machine);
    copied = await jobFor(machine, server);
    await copied.finish('clone.sh');
    await machine.remove([server]);
  });
  after(() => machine?.[Symbol.asyncDispose]());

  /** Prepares a volume in the state that `backup fetch` leaves. */
  async function fetched(): Promise<Pod> {
    const pod = await machine.pod(0);
    await pod.prepare();
    await cp(at(copied, 'copy'), at(pod, 'copy'), { recursive: true });
    await leave(pod, 'promised', (await factsOf(copied)).GTID_EXECUTED ?? '');
    return pod;
  }

  test("adopt.sh, a restore's last step, can be killed at any stage: its next run finishes the restore, and a further run changes nothing", async () => {
    const pod = await fetched();
    for (const file of ['copy/auto.cnf', 'run/mysqld.sock']) {
      await rm(at(pod, 'copy', 'auto.cnf'), { force: true });
      pod.start('adopt.sh');
      await eventually(file, 60, async () =>
        existsSync(join(pod.folder, file.startsWith('run') ? '' : 'volume', file)),
      );
      await pod.kill();
      assert.equal(existsSync(pod.data), false);
    }
    // AT_ONCE is the number of tables that adopt.sh opens per batch. It is low here, so that there are
    // several batches.
    await pod.finish('adopt.sh', { AT_ONCE: '10' });
    const files = await readdir(pod.data);
    // Run the Job's scripts again, as happens if its pod is lost before its success is recorded.
    await pod.finish('facts.sh');
    await cp(at(copied, 'copy'), at(pod, 'copy'), { recursive: true });
    await pod.finish('adopt.sh');
    await pod.finish('clone.sh');
    assert.deepEqual(await readdir(at(pod)), ['data', 'job']);
    assert.deepEqual(await readdir(pod.data), files);
    await machine.remove([pod]);
  });

  test("a backup's mysqld generates no keys, but adopt.sh gives restored data its keys and marks its time zones as loaded", async () => {
    const files = ['server-cert.pem', 'private_key.pem', 'time-zones-loaded'];
    const foundIn = (folder: string) => files.filter((file) => existsSync(join(folder, file)));
    assert.deepEqual(foundIn(at(copied, 'copy')), []);
    const pod = await fetched();
    await pod.finish('adopt.sh');
    assert.deepEqual(foundIn(pod.data), files);
    await machine.remove([pod]);
  });

  test('a restore fails in adopt.sh if the GTIDs of the downloaded data differ from those that the backup recorded', async () => {
    const pod = await fetched();
    const uuid = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
    await leave(pod, 'promised', `${uuid}:1-5`);
    await assert.rejects(
      pod.finish('adopt.sh'),
      new RegExp(`'${uuid}:1-5' are missing, and '[0-9a-f-]+:1-\\d+' were not expected$`),
    );
    assert.equal(existsSync(pod.data), false);
    await machine.remove([pod]);
  });

  test('a restore fails in adopt.sh, naming the table, if a tablespace file of the backup is missing or truncated', async () => {
    const pod = await fetched();
    const file = at(pod, 'copy', 'app', 't.ibd');
    await truncate(file, 3 * 16_384);
    await assert.rejects(pod.finish('adopt.sh'), /mysqld failed on copy: .*app\/t/);
    await rm(file);
    await assert.rejects(pod.finish('adopt.sh'), /the server on copy says: ERROR 1812 .*`app`\.`t`/);
    await machine.remove([pod]);
  });

  test('in a backup verification Job, adopt.sh checks the restored data, deletes it, and prints the result that an earlier step of the Job wrote', async () => {
    const pod = await fetched();
    await leave(pod, 'outcome', '{"verified":{}}');
    assert.equal(await pod.finish('adopt.sh', { ADOPT: 'verify' }), '{"verified":{}}');
    assert.deepEqual(await readdir(at(pod)), ['job']);
    await machine.remove([pod]);
  });

  test('the restore scripts facts.sh, clone.sh and adopt.sh refuse a volume that already holds data, and leave that data untouched', async () => {
    const pod = await fetched();
    await mkdir(pod.data);
    await writeFile(join(pod.data, 'ibdata1'), 'somebody’s');
    for (const script of ['facts.sh', 'clone.sh', 'adopt.sh'])
      await assert.rejects(
        pod.finish(script),
        /the volume holds data already, and a restore never touches it/,
      );
    assert.deepEqual(await readdir(pod.data), ['ibdata1']);
    await machine.remove([pod]);
  });
});
