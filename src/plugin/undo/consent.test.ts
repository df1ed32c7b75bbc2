import assert from 'node:assert/strict';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import type { UndoPlan } from '../../api/undo.ts';
import { askYesOrNo } from './ask-on-terminal.ts';
import { Consent } from './consent.ts';

const NONE = { isConfirmed: false, skipsConflicts: false, splitsTransactions: false, setsAside: false };
const plan: UndoPlan = { tables: [], objects: [], statements: [], notes: [], committed: '', hasWork: true };
const split = { ...plan, split: { bytes: 2, limit: 1 } };

test('a confirmed undo asks nothing about the plan of a new pod, except for a consent that it newly needs', async () => {
  const asked: string[] = [];
  const consent = new Consent(NONE, async (question) => asked.push(question) > 0);
  for (const one of [plan, plan, split, split]) assert.equal(await consent.obtain(one), true);
  assert.deepEqual(asked, ['Carry out this plan?', 'Commit the rows in several transactions?']);
  assert.deepEqual(consent.answer, { skipsConflicts: false, splitsTransactions: true, setsAside: false });
});

test('an undo has no consent after a no, and --yes alone does not allow it to split its transaction', async () => {
  assert.equal(await new Consent(NONE, async () => false).obtain(plan), false);
  const consent = new Consent({ ...NONE, isConfirmed: true }, undefined);
  assert.deepEqual([await consent.obtain(split), consent.lacking(split)], [false, ['splitsTransactions']]);
});

test("an undo's question ignores what was typed before it, repeats after an empty line, and takes the end of input for no", async () => {
  const { signal } = new AbortController();
  const [input, output] = [new PassThrough(), new PassThrough()];
  input.write('yes\n');
  const answer = askYesOrNo('Go?', signal, input, output);
  await once(output, 'data');
  const repeated = once(output, 'data');
  input.write('\n');
  await repeated;
  input.end();
  assert.equal(await answer, false);
});

test("Ctrl-C ends an undo's question without an answer", async () => {
  const interruption = new AbortController();
  const output = new PassThrough();
  const answer = askYesOrNo('Go?', interruption.signal, new PassThrough(), output);
  await once(output, 'data');
  interruption.abort(new Error('interrupted'));
  await assert.rejects(answer, /interrupted/);
});

test('--yes does not allow an undo to move a live table', async () => {
  const keptAside = [{ kind: 'table', database: 'app', name: 't', keptAs: '_undo_t' }] as const;
  const plan = {
    tables: [],
    objects: [],
    statements: [],
    notes: [],
    committed: '',
    hasWork: true,
    keptAside,
  };
  const confirmed = { ...NONE, isConfirmed: true };
  assert.deepEqual(new Consent(confirmed, undefined).lacking(plan), ['setsAside']);
  assert.equal(await new Consent({ ...confirmed, setsAside: true }, undefined).obtain(plan), true);
});
