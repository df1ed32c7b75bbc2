import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, gtids, NOW, settings, steps, uuidOf } from '../../../../test/support/cluster.ts';
import { aRun } from '../../../../test/support/jobs.ts';
import { conditionOf, type MysqlSpec, type MysqlStatus } from '../../../api/mysql.ts';
import { ANNOTATION } from '../../../api/object-names-labels-and-ports.ts';
import { timestamp } from '../../../api/timestamp.ts';
import type { SecondaryFindings } from '../../../mysql/agent-protocol/row-comparison-codecs.ts';
import type { SuccessfulReport } from '../../../mysql/members-interface.ts';
import { decide } from '../../decide/decide.ts';
import { factsOf } from '../../facts/facts.ts';
import { statusOf } from '../../report/status.ts';
import { backupDueNow } from '../backup/desired-automatic-backup-triggers.ts';

const MINUTE = 60_000;
const EQUAL = { equalUntil: NOW.getTime() - MINUTE, count: 0, tables: [] } as const;
const differsIn = (table: string) => ({
  ...EQUAL,
  count: 1,
  tables: [{ table, column: 'day' }],
  differsAfter: EQUAL.equalUntil,
});
const DIFFERS = differsIn('app.t');
/** The findings of an agent that has never seen this secondary equal, as after a failover or an upgrade. */
const ALWAYS_DIFFERED = { count: 1, tables: DIFFERS.tables } as const;
const stopped = (errno: number, number = '11'): Partial<SuccessfulReport> => ({
  applierError: { errno, gtid: gtids(number), table: 'app.t' },
  refused: { times: 1, secondsAgo: 5 },
});

/** A group of three, whose members and primary's agent say what a test sets. It keeps its status. */
class Scene {
  primary = 0;
  /** The members that are outside the group. */
  away: number[] = [];
  found: Record<number, Omit<SecondaryFindings, 'uuid'> | undefined> = { 1: EQUAL, 2: EQUAL };
  says: Record<number, Partial<SuccessfulReport>> = {};
  executedAtStart = gtids('1-5');
  startedAt = NOW.getTime() - 2 * MINUTE;
  annotations: Record<string, string> = {};
  isBackingUp = false;
  minutes = 0;
  status: MysqlStatus = {};
  spec: Partial<MysqlSpec>;

  constructor(spec: Partial<MysqlSpec> = {}) {
    this.spec = spec;
  }

  get now(): Date {
    return new Date(NOW.getTime() + this.minutes * MINUTE);
  }

  /** Replaces a member's data by a clone, which the primary's agent then finds as given. */
  clone(ordinal: number, found: Omit<SecondaryFindings, 'uuid'> = EQUAL): void {
    this.minutes += 1;
    this.says[ordinal] = { clonedAt: this.now.getTime() };
    this.found[ordinal] = { ...found, clonedAt: this.now.getTime() };
    this.away = this.away.filter((one) => one !== ordinal);
  }

  /** Records a successful backup that begins a minute from now. */
  backUp(): void {
    this.minutes += 1;
    const time = timestamp(this.now);
    const lastSuccessfulBackup = { name: `${time.replace(/[-:]/g, '')}-ab12`, time, bytes: 1, seconds: 1 };
    this.status = {
      ...this.status,
      backup: { firstRecoverabilityPoint: time, ...this.status.backup, lastSuccessfulBackup },
    };
  }

  reconcile() {
    const size = this.spec.size ?? 3;
    const present = [0, 1, 2].filter((ordinal) => ordinal < size && !this.away.includes(ordinal));
    const cluster = aCluster(this.spec).inView('v', present, { primary: this.primary });
    for (const ordinal of this.away) cluster.offline(ordinal);
    cluster.status(this.status).annotated(this.annotations);
    if (this.isBackingUp)
      cluster.jobs({ pods: [{ ...aRun({ job: 'backup', ended: 5 }), status: { phase: 'Running' } }] });
    const secondaries = Object.entries(this.found).flatMap(([ordinal, found]) =>
      found ? { uuid: uuidOf(Number(ordinal)), ...found } : [],
    );
    const row_comparison = JSON.stringify({
      startedAt: this.startedAt,
      executedAtStart: this.executedAtStart,
      hasTables: true,
      secondaries,
    });
    const observed = cluster.observed();
    const reports = observed.reports.map((one, at) => {
      const agent = { unlogged: '{"marks":{}}', ...(at === this.primary && { row_comparison }) };
      const common = { executed: gtids('1-12'), received: '', unlogged: { marks: {} }, agent };
      return one.answered ? { ...one, ...common, ...this.says[at] } : one;
    });
    const facts = factsOf({ ...observed, reports, at: this.now });
    const decision = decide(facts, settings);
    this.status = statusOf(facts, decision, []);
    const actions = decision.actions.filter((one) => ['rebuild', 'setPrimary'].includes(one.do));
    const mysql = { ...observed.mysql, status: this.status };
    const due = backupDueNow(
      mysql,
      observed.children.backupJob,
      this.status.backup?.lastSuccessfulBackup,
      this.now,
    );
    const commands = steps({ ...decision, actions });
    return {
      ...decision,
      commands,
      protection: conditionOf(this.status, 'Protected'),
      isBackupDue: due !== undefined,
    };
  }

  /** Reconciles twice, because an automatic rebuild is first recorded in the status. */
  settle() {
    return this.reconcile() && this.reconcile();
  }
}

const rebuildOf = (ordinal: number) => [`rebuild db-${ordinal} from db-0`];

describe('members whose rows differ', () => {
  test('a difference that arose under this primary is recorded, and then each secondary is rebuilt in turn', () => {
    const scene = new Scene();
    scene.found = { 1: DIFFERS, 2: DIFFERS };
    assert.deepEqual(scene.reconcile().commands, []);
    const { state, message, commands } = scene.reconcile();
    assert.deepEqual([state, commands], ['TablesDiffer', rebuildOf(1)]);
    assert.match(message, /db-1 and db-2 differ from db-0 in app\.t \(column day\)\. Rebuilding db-1/);
    scene.clone(1);
    assert.deepEqual(scene.settle().commands, rebuildOf(2));
    scene.clone(2);
    assert.equal(scene.settle().state, 'Healthy');
  });

  test('the last ONLINE secondary is not rebuilt while another is away', () => {
    const scene = new Scene();
    Object.assign(scene, { found: { 1: EQUAL, 2: DIFFERS }, away: [1] });
    const { commands, message } = scene.settle();
    assert.deepEqual(commands, []);
    assert.match(message, /db-2 is rebuilt once all members are ONLINE/);
  });

  test('a secondary that differs and is outside the group is rebuilt before an ONLINE one', () => {
    const scene = new Scene();
    Object.assign(scene, { found: { 1: DIFFERS, 2: DIFFERS }, away: [2] });
    assert.deepEqual(scene.settle().commands, rebuildOf(2));
  });

  test('a working secondary does not leave the group while a backup may occupy the donor', () => {
    const scene = new Scene({ backup: { store: { bucket: 'backups' } } });
    Object.assign(scene, { found: { 1: DIFFERS, 2: EQUAL }, isBackingUp: true });
    assert.deepEqual(scene.settle().commands, []);
    scene.isBackingUp = false;
    assert.deepEqual(scene.settle().commands, rebuildOf(1));
  });

  test("the agent's findings on a secondary's old data do not cause a second clone", () => {
    const scene = new Scene();
    scene.found[1] = DIFFERS;
    scene.settle();
    scene.says[1] = { clonedAt: NOW.getTime() };
    assert.deepEqual([scene.settle().state, scene.status.rowComparison?.differences], ['Healthy', undefined]);
  });

  const DOUBTS: Record<string, Partial<Scene>> = {
    'it was never found equal to this primary': { found: { 1: ALWAYS_DIFFERED, 2: EQUAL } },
    'a session has turned off its binary log': { says: { 1: { unlogged: { marks: { set: '1/1' } } } } },
    "a session has turned off the primary's binary log": {
      says: { 0: { unlogged: { marks: { set: '1/1' } } } },
    },
    'its check for unlogged writes has timed out': { says: { 1: { unlogged: 'late' } } },
    'its agent reports nothing': { says: { 1: { agent: {} } } },
    'a clone has failed within the last hour': {
      says: { 1: { failedClone: { secondsAgo: 600, why: 'busy' } } },
    },
    "the primary's new agent has not confirmed the difference": { found: {} },
  };
  for (const [doubt, change] of Object.entries(DOUBTS))
    test(`a secondary that differs is rebuilt only on the user's request if ${doubt}`, () => {
      const scene = new Scene();
      scene.found[1] = DIFFERS;
      scene.reconcile();
      Object.assign(scene, change);
      assert.deepEqual(scene.settle().commands, []);
      scene.annotations = { [ANNOTATION.rebuild]: 'db-1' };
      assert.deepEqual(scene.settle().commands, rebuildOf(1));
    });

  test('after a failover, the former primary keeps its rows, and the status says how to make it the primary again', () => {
    const scene = new Scene();
    scene.found = { 1: DIFFERS, 2: DIFFERS };
    scene.reconcile();
    Object.assign(scene, { primary: 1, found: {} });
    assert.match(scene.settle().message, /They are being compared again/);
    scene.found = { 0: ALWAYS_DIFFERED, 2: { count: 0, tables: [] } };
    const { commands, message, rebuildCandidate } = scene.settle();
    assert.deepEqual([commands, rebuildCandidate], [[], undefined]);
    assert.doesNotMatch(message, /db-1 (differs|and)/);
    assert.match(
      message,
      /^The members' rows differ: db-0 differs from db-1 in app\.t .*set spec\.primary to 0/,
    );

    scene.spec = { primary: 0 };
    assert.deepEqual(scene.settle().commands, []);
    scene.annotations = { [ANNOTATION.acceptUnloggedWrites]: 'true' };
    assert.equal(scene.settle().state, 'SwitchingOver');
  });

  test('a former primary that differs is not rebuilt when its applier stops at a missing row', () => {
    const scene = new Scene();
    scene.found[1] = ALWAYS_DIFFERED;
    scene.settle();
    Object.assign(scene, { away: [1], says: { 1: stopped(1032) } });
    assert.deepEqual(scene.settle().commands, []);
  });

  test('a difference ends when all tables are found equal after it, and not when the agent merely stops naming it', () => {
    const scene = Object.assign(new Scene(), { says: { 1: { agent: {} } } });
    scene.found[1] = DIFFERS;
    scene.settle();
    for (const unproven of [{ count: 0, tables: [] }, EQUAL]) {
      scene.found[1] = unproven;
      assert.match(scene.settle().message, /db-1 differs from db-0.*being compared again/);
    }
    scene.found[1] = { ...EQUAL, equalUntil: NOW.getTime() };
    assert.equal(scene.settle().state, 'Healthy');
  });

  test('accepting all tables that differ ends the hold at once, even while the comparison is off', () => {
    const scene = new Scene();
    scene.found[1] = { count: 2, tables: [{ table: 'app.t' }, { table: 'app.u' }] };
    scene.spec = { rowComparison: { acceptedTables: ['app.t'] } };
    assert.equal(scene.settle().state, 'TablesDiffer');
    scene.spec = { rowComparison: { timePercent: 0, acceptedTables: ['app.t', 'app.u'] } };
    assert.equal(scene.settle().state, 'Healthy');
  });

  test('a secondary that differed from a former primary is rebuilt on request', () => {
    const scene = new Scene();
    scene.found[2] = ALWAYS_DIFFERED;
    scene.settle();
    Object.assign(scene, { primary: 1, found: {}, annotations: { [ANNOTATION.rebuild]: 'db-2' } });
    assert.deepEqual(scene.settle().commands, ['rebuild db-2 from db-1']);
  });

  test('a secondary that was never compared is not rebuilt at a missing row, unless it got its volume under this primary', () => {
    const scene = Object.assign(new Scene(), { found: {}, away: [1], says: { 1: stopped(1032) } });
    assert.deepEqual(scene.settle().commands, []);
    scene.startedAt = NOW.getTime() - 60 * MINUTE;
    assert.deepEqual(scene.settle().commands, rebuildOf(1));
  });

  test('a cause that returns after each clone leads to at most two clones of each member, even if the members take turns', () => {
    const scene = new Scene();
    scene.found = { 1: DIFFERS, 2: DIFFERS };
    const cloned: string[] = [];
    for (let left = 10; left > 0; left -= 1) {
      const [, ordinal] = /^rebuild db-(\d)/.exec(scene.settle().commands.join()) ?? [];
      if (!ordinal) break;
      cloned.push(ordinal);
      scene.clone(Number(ordinal), DIFFERS);
    }
    assert.deepEqual(cloned, ['1', '1']);
    assert.match(
      scene.settle().message,
      /differed again after two repairs.*spec\.rowComparison\.acceptedTables/,
    );
  });

  test('differences in other tables, or a week later, are repaired again', () => {
    const scene = new Scene();
    for (const [table, days] of [
      ['app.t', 0],
      ['app.t', 0],
      ['app.u', 0],
      ['app.t', 8],
    ] as const) {
      scene.minutes += days * 1_440;
      scene.found[1] = { ...scene.found[1], ...differsIn(table) };
      assert.deepEqual(scene.settle().commands, rebuildOf(1));
      scene.clone(1);
      scene.settle();
    }
  });

  test('differences in ever new tables stop being repaired when the history is full, which stays bounded', () => {
    const scene = new Scene();
    const repaired = Array.from({ length: 14 }, (_, number) => {
      scene.found[1] = { ...scene.found[1], ...differsIn(`app.t${number}`) };
      const { commands } = scene.settle();
      scene.clone(1);
      scene.settle();
      return commands.length;
    });
    assert.equal(repaired.join(''), '11111111100000');
    assert.equal(scene.status.rowComparison?.divergences?.length, 10);
  });
});

describe('secondaries that stop at a duplicate key', () => {
  const bothStopped = (second = stopped(1062)) =>
    Object.assign(new Scene(), { found: {}, away: [1, 2], says: { 1: stopped(1062), 2: second } });

  test('a secondary that was once equal to this primary is rebuilt, and the message names the table', () => {
    const scene = Object.assign(new Scene(), { away: [1], says: { 1: stopped(1062) } });
    const { commands, message } = scene.settle();
    assert.deepEqual(commands, rebuildOf(1));
    assert.match(message, /db-1 cannot apply \S+:11 \(error 1062 in app\.t\)/);
  });

  test('when all secondaries stop at one transaction of this primary, each is rebuilt in turn', () => {
    const scene = bothStopped();
    assert.deepEqual(scene.settle().commands, rebuildOf(1));
    scene.clone(1, { count: 0, tables: [] });
    assert.deepEqual(scene.settle().commands, rebuildOf(2));
  });

  test('secondaries that stop at different transactions are not rebuilt', () => {
    const { commands, message } = bothStopped(stopped(1062, '12')).settle();
    assert.deepEqual(commands, []);
    assert.match(message, /the primary is not known to have the rows that clients saw/);
  });

  test("secondaries that stopped before the primary's agent started, as before an upgrade, are not rebuilt", () => {
    const scene = Object.assign(bothStopped(), { executedAtStart: gtids('1-12') });
    assert.deepEqual(scene.settle().commands, []);
  });

  test('the only secondary is not rebuilt unless it was once equal to this primary', () => {
    const scene = Object.assign(new Scene({ size: 2 }), { found: {}, away: [1], says: { 1: stopped(1062) } });
    assert.deepEqual(scene.settle().commands, []);
  });
});

describe('the Protected condition', () => {
  function aProtectedScene(spec: Partial<MysqlSpec> = {}): Scene {
    const scene = new Scene({ backup: { store: { bucket: 'backups' }, continuous: false }, ...spec });
    scene.backUp();
    assert.equal(scene.settle().protection?.status, 'True');
    scene.minutes += 1;
    return scene;
  }
  const summary = ({ protection, isBackupDue }: ReturnType<Scene['settle']>) => [
    protection?.reason,
    isBackupDue,
  ];

  const FAULTS: Record<string, Partial<Scene>> = {
    'a difference': { found: { 1: DIFFERS, 2: EQUAL } },
    'a transaction that a secondary cannot apply': { away: [1], says: { 1: stopped(1032) } },
  };
  for (const [fault, change] of Object.entries(FAULTS))
    test(`${fault} starts one backup at once and one after the repair, and Protected then names the times in between`, () => {
      const scene = Object.assign(aProtectedScene(), structuredClone(change));
      assert.deepEqual(summary(scene.settle()), ['MembersDiffer', true]);
      scene.backUp();
      assert.deepEqual(summary(scene.settle()), ['MembersDiffer', false]);
      scene.clone(1);
      assert.deepEqual(summary(scene.settle()), ['BackupOutdated', true]);
      scene.backUp();
      const after = scene.settle();
      assert.deepEqual(summary(after), ['Fresh', false]);
      const times = `after ${timestamp(new Date(EQUAL.equalUntil))} and before ${timestamp(scene.now)}`;
      assert.match(
        after.protection?.message ?? '',
        new RegExp(`${times} may fail or have other rows.*app\\.t`),
      );

      scene.status = {
        ...scene.status,
        backup: { ...scene.status.backup, firstRecoverabilityPoint: timestamp(scene.now) },
      };
      assert.doesNotMatch(scene.settle().protection?.message ?? '', /app\.t/);
      scene.minutes += 8 * 1_440;
      scene.settle();
      assert.equal(scene.status.rowComparison?.divergences, undefined);
    });

  test('an applier that lacks a resource does not affect Protected', () => {
    const scene = Object.assign(aProtectedScene(), { away: [1], says: { 1: stopped(1205) } });
    assert.deepEqual(summary(scene.settle()), ['Fresh', false]);
  });

  test('one wrong row on secondaries that were cloned before counts as one repair, and gets its backup', () => {
    const scene = aProtectedScene();
    for (const ordinal of [1, 2]) scene.clone(ordinal, DIFFERS);
    for (const ordinal of [1, 2]) {
      assert.deepEqual(scene.settle().commands, rebuildOf(ordinal));
      // A member reports no time of a clone while one is running.
      Object.assign(scene, { away: [ordinal], says: { ...scene.says, [ordinal]: {} } });
      scene.settle();
      scene.clone(ordinal);
    }
    assert.equal(scene.settle().isBackupDue, true);
    assert.deepEqual(
      scene.status.rowComparison?.divergences?.map(({ repeats }) => repeats),
      [undefined],
    );
    scene.backUp();
    assert.equal(scene.settle().protection?.status, 'True');
    scene.found[1] = { ...scene.found[1], ...DIFFERS };
    assert.deepEqual(scene.settle().commands, rebuildOf(1));
  });

  test("a restart that hides an applier's error does not count as a repair or as a second fault", () => {
    const scene = Object.assign(aProtectedScene(), { away: [1, 2] });
    for (const says of [stopped(1032), {}, stopped(1032), {}]) {
      scene.says = { 1: says, 2: says };
      assert.equal(scene.settle().protection?.reason, 'MembersDiffer');
    }
    assert.equal(scene.status.rowComparison?.divergences?.length, 1);
  });

  test('the third divergence with one cause starts no backup, and a backup by hand makes Protected True again', () => {
    const scene = aProtectedScene();
    const dues = [1, 2, 3].map(() => {
      scene.found[1] = { ...scene.found[1], ...DIFFERS };
      const found = scene.settle();
      scene.clone(1);
      const repaired = scene.settle();
      assert.equal(repaired.protection?.status, 'False');
      assert.equal(/kubectl mysql backup db/.test(repaired.protection?.message ?? ''), !repaired.isBackupDue);
      scene.backUp();
      assert.equal(scene.settle().protection?.status, 'True');
      scene.minutes += 1;
      return [found.isBackupDue, repaired.isBackupDue].join();
    });
    assert.deepEqual(dues, ['true,true', 'true,true', 'false,false']);
  });

  test('Protected names the accepted tables', () => {
    const { protection } = aProtectedScene({ rowComparison: { acceptedTables: ['app.t'] } }).settle();
    assert.match(
      protection?.message ?? '',
      /may have other rows in app\.t, which spec\.rowComparison\.acceptedTables/,
    );
  });

  for (const [what, spec] of Object.entries({
    'a single member': { size: 1 },
    'a group without the comparison': { rowComparison: { timePercent: 0 } },
  }))
    test(`for ${what}, Protected says when a restore was last compared with the live data, or that none was`, () => {
      const scene = aProtectedScene(spec);
      assert.match(scene.settle().protection?.message ?? '', /No restore has been compared.*compareRows/);
      const lastCompared = { name: 'b', time: '2026-01-02T03:00:00Z', tables: 1, leftOut: 0 };
      scene.status = { ...scene.status, backup: { ...scene.status.backup, lastCompared } };
      assert.match(
        scene.settle().protection?.message ?? '',
        /last equalled the live data at 2026-01-02T03:00:00Z/,
      );
    });
});

test('status.rowComparison.equalUntil is the time of the secondary that is furthest behind, and changes at most every ten minutes', () => {
  const scene = new Scene();
  const shown = (...minutes: (number | undefined)[]) => {
    for (const [at, minute] of minutes.entries())
      scene.found[at + 1] =
        minute === undefined ? undefined : { ...EQUAL, equalUntil: NOW.getTime() + minute * MINUTE };
    scene.reconcile();
    const time = scene.status.rowComparison?.equalUntil;
    return time && Math.round((Date.parse(time) - NOW.getTime()) / MINUTE);
  };
  assert.equal(shown(-1, undefined), undefined);
  assert.equal(shown(-1, -2), -2);
  scene.minutes = 5;
  assert.equal(shown(4, 4), -2);
  scene.minutes = 9;
  assert.equal(shown(8, 8), 8);
});
