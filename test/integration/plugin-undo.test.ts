/** Tests how `kubectl mysql undo` runs its Job, with real kubectl, simulated pods and a scripted log. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, test } from 'node:test';
import { ANNOTATION, API_VERSION, KIND } from '../../src/api/object-names-labels-and-ports.ts';
import type { UndoPlan } from '../../src/api/undo.ts';
import { readJobs } from '../../src/controller/observe/jobs.ts';
import { WorkloadSummaries } from '../../src/controller/resync/workload-summary.ts';
import { nameOf, textAt, uidOf } from '../../src/dev/fakes/kubernetes/index.ts';
import { eventually } from '../support/eventually.ts';
import { temporaryFolder } from '../support/folder.ts';
import { exits, installPlugin } from '../support/plugin.ts';
import { requires, requiresKubectl } from '../support/requires.ts';
import { REF, signal } from '../support/stage.ts';
import { anUndoStage, UUID } from '../support/undo-stage.ts';
import { deleteObject, editObject } from '../support/user-actions.ts';

const OWN = 'aaaaaaaa-bbbb-5ccc-8ddd-eeeeeeeeeeee:1';
const orders = { database: 'shop', table: 'orders', putBack: 7, remove: 0, change: 2, conflicts: {} };
const plan: UndoPlan = {
  tables: [orders],
  objects: [],
  statements: [],
  notes: [],
  committed: '',
  hasWork: true,
};
const conflicting: UndoPlan = { ...plan, tables: [{ ...orders, conflicts: { changed: 1 } }] };
const result = { ...plan, committed: OWN };
const ROWS = '{"database":"shop","key":{"id":"1"}}\n';
const PLAIN = { skipsConflicts: false, splitsTransactions: false, setsAside: false };

const until = (what: string, holds: () => boolean) => eventually(what, 60, async () => holds());

describe('kubectl mysql undo', { skip: requiresKubectl(), concurrency: 2 }, () => {
  test('kubectl mysql undo --restore --yes waits for the archive, answers the plan, prints how to undo it in turn, records an Event and deletes its Job', async (context) => {
    const at = await anUndoStage(context, { start: [{ plan }], afterAnswer: [{ result }] });
    const run = at.undo(`${UUID}:10`, '--restore', '--yes');
    await until('it asks again', () => at.requests.filter((one) => one.includes('/cronjobs/')).length > 2);
    assert.deepEqual(at.jobs(), []);
    at.archiveUpTo(10);
    const { stdout } = await exits(0, run);
    assert.match(`${stdout}`, /^TABLE .*CONFLICTS\nshop.orders +7 +0 +2 +0\n/);
    assert.match(`${stdout}`, new RegExp(`\n  kubectl mysql undo db ${OWN} --kubeconfig=`));
    assert.deepEqual([at.answers, at.jobs()], [[PLAIN], []]);
    assert.deepEqual(
      at.events().map((one) => [textAt(one, 'involvedObject', 'uid'), one.message]),
      [[uidOf(at.stage.live('Mysql')), `${UUID}:5:10 was undone by ${OWN}.`]],
    );
  });

  test('kubectl mysql undo reads the log without waiting for the archive, and restores only when its Job says that it must', async (context) => {
    const at = await anUndoStage(context, {
      start: [{ error: 'of a cascade', needs: { job: 'restore' } }],
      afterAnswer: [{ result }],
    });
    const run = at.undo(`${UUID}:10`, '--yes');
    await until('it has deleted its first Job, and waits for the archive', () =>
      /^DELETE .*\/jobs[\s\S]*\/cronjobs\/[\s\S]*\/cronjobs\//m.test(at.requests.join('\n')),
    );
    assert.deepEqual(at.jobs(), []);
    at.script.start = [];
    at.archiveUpTo(10);
    const lines = await eventually('the second Job has a pod', 60, async () => {
      const [job] = at.jobs();
      const pod = job && (await at.runningPod());
      return pod !== undefined && at.linesOf(pod).length === 0 && at.linesOf(pod);
    });
    assert.match(
      JSON.stringify(at.jobs()),
      /backup.cjs","undo"\].*"UNDO_RESTORE_REASON","value":"of a cascade"/,
    );
    lines.push({ plan });
    await exits(0, run, /The undo is complete[\s\S]*needs a restore, because of a cascade/);
  });

  test('without a terminal and without --yes, kubectl mysql undo prints the plan, answers nothing and names the flag', async (context) => {
    const at = await anUndoStage(context, { start: [{ plan }] });
    await exits(1, at.undo(), /shop.orders[\s\S]*changed nothing.\nTo go ahead, .* with --yes\./);
    assert.deepEqual([at.answers, at.jobs(), at.events()], [[], [], []]);
  });

  test('conflicts stop kubectl mysql undo --yes with exit code 3, and --conflicts saves their rows in a private file without losing an earlier one', async (context) => {
    const at = await anUndoStage(context, { start: [{ plan: conflicting }], conflicts: ROWS });
    using folder = temporaryFolder();
    const file = join(folder.path, 'rows');
    await exits(3, at.undo('--yes', '--conflicts', file), /with --skip-conflicts\.\n.*rows has the keys/);
    assert.deepEqual([at.answers, at.jobs()], [[], []]);
    await exits(3, at.undo('--yes', '--conflicts', file), /rows has the keys/);
    writeFileSync(join(folder.path, 'other'), 'my notes');
    await exits(1, at.undo('--yes', '--conflicts', join(folder.path, 'other')), /other exists/);
    assert.equal(readFileSync(`${file}.1`, 'utf8'), ROWS);
    assert.deepEqual(
      [readFileSync(file, 'utf8'), statSync(file).mode & 0o777, readdirSync(folder.path)],
      [ROWS, 0o600, ['other', 'rows', 'rows.1']],
    );
  });

  test('kubectl mysql undo --dry-run never answers the plan, and with --conflicts - prints only the rows on standard output', async (context) => {
    const at = await anUndoStage(context, { start: [{ plan: conflicting }], conflicts: ROWS });
    const { stdout } = await exits(3, at.undo('--dry-run', '--skip-conflicts', '--conflicts=-'), /1 changed/);
    assert.deepEqual([`${stdout}`, at.answers, at.jobs()], [ROWS, [], []]);
  });

  test('kubectl mysql undo -o json prints one document, and succeeds although the user may not record an Event', async (context) => {
    const split = { ...conflicting, split: { bytes: 2e8, limit: 1e8 } };
    const script = { start: [{ plan: split }], afterAnswer: [{ result }], forbidden: /^POST .*\/events/ };
    const at = await anUndoStage(context, script);
    const run = at.undo('--yes', '--skip-conflicts', '--split-transactions', '-o', 'json');
    const { stdout } = await exits(0, run, /No Event records this undo: you may not/);
    const expected = { outcome: 'Undone', gtids: `${UUID}:5`, excluded: [], committed: OWN };
    assert.deepEqual(JSON.parse(`${stdout}`), { ...expected, plan: split, result });
    assert.deepEqual(at.answers, [{ ...PLAIN, skipsConflicts: true, splitsTransactions: true }]);
  });

  test('the reconciler and the resync ignore the Job of kubectl mysql undo, and Ctrl-C before the answer deletes it', async (context) => {
    const at = await anUndoStage(context);
    using folder = temporaryFolder();
    const run = at.undo('--yes', '--conflicts', join(folder.path, 'rows'));
    const pod = await at.runningPod();
    const { cluster, clock } = at.stage.ports;
    const seen = await readJobs(at.stage.live('Mysql'), cluster, {}, clock(), signal());
    assert.doesNotMatch(JSON.stringify(seen), /db-undo/);
    const summaries = new WorkloadSummaries();
    summaries.addPod(at.stage.live('Pod', pod));
    assert.equal(summaries.get('default/db'), undefined);
    run.child.kill('SIGINT');
    await exits(130, run, /changed nothing/);
    assert.deepEqual([at.jobs(), readdirSync(folder.path)], [[], []]);
  });

  test('after the answer, Ctrl-C leaves the Job of kubectl mysql undo running, and the same command shows its end without answering again', async (context) => {
    const at = await anUndoStage(context, { start: [{ plan }] });
    const first = at.undo('--yes');
    await until('the plan is answered', () => at.answers.length > 0);
    first.child.kill('SIGINT');
    await exits(130, first, /goes on\. The same command shows its end.*\n.*kubectl delete job db-undo-/);
    const pod = await at.runningPod();
    const second = at.undo();
    await once(second.child.stderr, 'data');
    at.linesOf(pod).push({ result });
    await exits(0, second, /The undo is complete[\s\S]*already running this undo/);
    assert.deepEqual([at.answers.length, at.jobs(), at.events().length], [1, [], 1]);
  });

  test('kubectl mysql undo replaces a Job that has printed an error, and says when a failed undo has applied a part', async (context) => {
    const at = await anUndoStage(context);
    const killed = at.undo('--yes');
    at.linesOf(await at.runningPod());
    killed.child.kill('SIGKILL');
    await killed;
    at.linesOf(await at.runningPod()).push({ error: 'an old error' });
    Object.assign(at.script, { start: [{ plan }], afterAnswer: [{ error: 'no primary', committed: OWN }] });
    const said = /failed: no primary\nA part of the undo is applied, as aaaa.*The same command goes on/;
    await exits(1, at.undo('--yes'), said);
    assert.deepEqual([at.jobs(), at.events()], [[], []]);
  });

  test('after an eviction, kubectl mysql undo answers the plan of the new pod, but stops at one that needs a consent that was not given', async (context) => {
    const at = await anUndoStage(context, { start: [{ plan }] });
    const run = at.undo('--yes');
    await until('the plan is answered', () => at.answers.length === 1);
    at.evict(await at.runningPod());
    await until('the new plan is answered', () => at.answers.length === 2);
    at.script.start = [{ plan: { ...conflicting, committed: OWN } }];
    at.evict(await at.runningPod());
    await exits(
      3,
      run,
      /A part of the undo is applied[\s\S]*with --skip-conflicts[\s\S]*add --conflicts FILE/,
    );
    assert.deepEqual([at.answers, at.jobs()], [[PLAIN, PLAIN], []]);
  });

  test('kubectl mysql undo ends when its Job is deleted, and warns that a part may be applied', async (context) => {
    const at = await anUndoStage(context, { start: [{ plan }] });
    const run = at.undo('--yes');
    await until('the plan is answered', () => at.answers.length > 0);
    const name = nameOf(at.jobs()[0] ?? {});
    deleteObject(at.stage.cluster, 'v1', 'Pod', { ...REF, name: await at.runningPod() });
    deleteObject(at.stage.cluster, 'batch/v1', 'Job', { ...REF, name });
    await exits(1, run, /Job db-undo-\w+ was deleted\nA part of the undo may be applied/);
    assert.deepEqual(at.jobs(), []);
  });

  test('kubectl mysql undo keeps its Job if the skipped rows cannot be fetched after the result, because only that pod has them', async (context) => {
    const afterAnswer = [{ result: { ...conflicting, committed: OWN } }];
    const at = await anUndoStage(context, {
      start: [{ plan: conflicting }],
      afterAnswer,
      conflicts: undefined,
    });
    const run = at.undo('--yes', '--skip-conflicts', '--conflicts=-');
    await exits(1, run, /The undo is complete[\s\S]*could not be fetched[\s\S]*can still fetch/);
    assert.equal(at.jobs().length, 1);
  });

  test('kubectl mysql undo wakes a sleeping Mysql only if nothing speaks against the undo', async (context) => {
    const at = await anUndoStage(context);
    const setReadOnly = (readOnly: boolean) =>
      editObject(at.stage.cluster, API_VERSION, KIND, REF, { spec: { readOnly } });
    const isWoken = () => ANNOTATION.wake in (at.stage.live('Mysql').metadata.annotations ?? {});
    at.setStatus(API_VERSION, KIND, 'db', { sleep: { phase: 'Asleep' } });
    setReadOnly(true);
    await exits(1, at.undo(), /has spec.readOnly/);
    assert.equal(isWoken(), false);
    setReadOnly(false);
    void at.undo();
    await until('it is woken', isWoken);
  });

  test('on a terminal, kubectl mysql undo asks whether to skip conflicts and whether to go ahead, and answers the plan only after both', {
    skip: requires('script', '--version'),
  }, async (context) => {
    const script = { start: [{ plan: conflicting }], afterAnswer: [{ result }] };
    const at = await anUndoStage(context, script);
    using folder = temporaryFolder();
    installPlugin(folder.path);
    const env = {
      ...process.env,
      KUBECONFIG: at.kubeconfig,
      PATH: folder.path + delimiter + process.env.PATH,
    };
    const child = spawn('script', ['-qec', `exec kubectl-mysql undo db ${UUID}:5`, '/dev/null'], { env });
    context.after(() => child.kill('SIGKILL'));
    const closed = once(child, 'close');
    let screen = '';
    child.stdout.on('data', (text) => {
      screen += text;
    });
    for (const question of ['Skip 1 conflict', 'Carry out this plan?']) {
      await until(question, () => screen.includes(question));
      assert.deepEqual(at.answers, []);
      child.stdin.write('yes\n');
    }
    assert.deepEqual(await closed, [0, null], screen);
    assert.match(screen, /kubectl exec db-undo-\S+ -c undo -- node \/app\/backup.cjs undo-conflicts/);
    assert.deepEqual(at.answers, [{ ...PLAIN, skipsConflicts: true }]);
  });
});
