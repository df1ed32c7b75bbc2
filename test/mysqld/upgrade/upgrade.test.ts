/** Tests real servers while the MySQL versions in their group differ. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { compareVersions } from '../../../src/mysql/dialect-for-version.ts';
import { canOpenDataVersion } from '../../../src/mysql/upgrade-paths.ts';
import { eventually } from '../../support/eventually.ts';
import { notApplicable } from '../../support/requires.ts';
import { ACCESS, answers, Machine, membersOf, stateOf } from '../support/group.ts';
import { BEFORE, INSTALLED, noBefore, noMysqld } from '../support/installation.ts';
import { operatorOf } from '../support/operator.ts';

const { signal } = new AbortController();

describe('a group that was started before 8.0.27', { skip: noMysqld }, () => {
  let machine: Machine;
  before(async () => {
    machine = await Machine.create();
  });
  after(() => machine?.[Symbol.asyncDispose]());

  test('a group on the XCom communication stack admits a newer member, and moves to the MySQL stack at its next bootstrap', async () => {
    const pods = [await machine.started(0), await machine.started(1)] as const;
    const [old, upgraded] = pods;
    const members = membersOf(...pods);
    await old.sql(
      "SET GLOBAL group_replication_communication_stack = 'XCOM'",
      `SET GLOBAL group_replication_local_address = '127.0.0.1:${old.xcomPort}'`,
      'SET GLOBAL group_replication_bootstrap_group = ON',
      'START GROUP_REPLICATION',
      'SET GLOBAL group_replication_bootstrap_group = OFF',
    );
    await members.join(upgraded.member, ACCESS, [old.member], signal);
    await eventually('it is ONLINE', 60, async () => (await stateOf(upgraded)) === 'ONLINE');

    for (const { member } of pods) await members.leave(member, ACCESS, signal);
    await eventually('it is started anew', 60, async () => {
      const [row] = await upgraded.sql('SELECT @@global.gtid_executed AS executed');
      await members.bootstrap(upgraded.member, ACCESS, { expected: String(row?.executed) }, signal);
      return (await stateOf(upgraded)) === 'ONLINE';
    });
    await members.join(old.member, ACCESS, [upgraded.member], signal);
    await eventually('it is ONLINE', 60, async () => (await stateOf(old)) === 'ONLINE');
    const [{ stack } = assert.fail()] = await old.sql(
      'SELECT @@global.group_replication_communication_stack AS stack',
    );
    assert.equal(stack, 'MYSQL');
    await machine.remove(pods);
  });
});

const opens =
  BEFORE !== undefined && INSTALLED !== undefined && canOpenDataVersion(BEFORE.version, INSTALLED.version);
const way = `${BEFORE?.version} to ${INSTALLED?.version}`;

describe('an upgrade of real servers', { skip: noBefore }, () => {
  let machine: Machine;
  before(async () => {
    machine = await Machine.create(BEFORE);
  });
  after(() => machine?.[Symbol.asyncDispose]());

  test(`a rolling upgrade from ${way} replaces a group's members one at a time and keeps its data`, {
    skip: opens ? false : notApplicable('the server cannot open that data'),
  }, async () => {
    const pods = [await machine.started(0), await machine.started(1), await machine.started(2)] as const;
    const operator = operatorOf(pods);
    operator.apply();
    await operator.until('Healthy');
    const primary = pods.find(({ member }) => member.name === operator.primary()) ?? assert.fail();
    await primary.sql('CREATE DATABASE app', 'CREATE TABLE app.t (v INT PRIMARY KEY)');
    await primary.sql('INSERT INTO app.t VALUES (1)');

    for (const pod of [...pods.filter((one) => one !== primary), primary]) {
      pod.image = INSTALLED;
      await pod.run('stop.sh');
      await pod.replace();
      await answers(pod, 300);
      await operator.until('Healthy');
      const [row = assert.fail()] = await pod.sql('SELECT COUNT(*) AS kept, VERSION() AS version FROM app.t');
      assert.equal(row.kept, 1);
      assert.equal(compareVersions(String(row.version), INSTALLED?.version ?? ''), 0);
    }
    await machine.remove(pods);
  });

  test(`an unsupported upgrade from ${way} stops the pod and leaves its data untouched`, {
    skip: opens ? notApplicable('the server can open that data') : false,
  }, async () => {
    const pod = await machine.pod(0);
    await pod.prepare(await machine.emptyData());
    const before = await digestOf(pod.data);
    pod.image = INSTALLED;
    pod.start();
    await eventually('it gives up', 30, async () => !pod.running);
    assert.match(pod.log, /its volume holds data of MySQL [\d.]+, which MySQL [\d.]+ cannot open: /);
    assert.equal(await digestOf(pod.data), before);
    await machine.remove([pod]);
  });
});

/** Returns a SHA-256 digest of the names and contents of all files in a folder. */
async function digestOf(folder: string): Promise<string> {
  const digest = createHash('sha256');
  for (const name of (await readdir(folder, { recursive: true })).sort()) {
    const path = join(folder, name);
    if ((await stat(path)).isFile()) digest.update(name).update(await readFile(path));
  }
  return digest.digest('hex');
}
