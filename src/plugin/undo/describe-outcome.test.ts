import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kubectl } from '../client/kubectl.ts';
import { describeNextSteps, describeSuccess, exitCodeOf } from './describe-outcome.ts';

const at = { kubectl: new Kubectl({}), name: 'db', runningJob: undefined, conflictsPath: undefined };
const result = { tables: [], objects: [], statements: [], notes: [], committed: 'a:1' };

test('a finished undo prints the command that undoes it in turn only if it has created no object', () => {
  const textFor = (objects: string[]) =>
    describeSuccess({ outcome: 'Undone', result: { ...result, objects }, committed: 'a:1' }, at).join('\n');
  assert.match(textFor([]), /kubectl mysql undo db a:1$/);
  assert.match(textFor(['the table shop.orders']), /transactions are a:1$/);
});

test('the dry run of an undo exits with 0 if its plan has no conflicts', () => {
  assert.equal(exitCodeOf({ outcome: 'Planned', plan: { ...result, hasWork: true }, committed: '' }), 0);
});

test('conflicts that arise after the plan of an undo give exit code 3, and the advice on how to skip or get them', () => {
  const found = {
    outcome: 'Failed',
    error: 'why',
    committed: '',
    hasNewConflicts: true,
    wasAnswered: true,
  } as const;
  assert.equal(exitCodeOf(found), 3);
  assert.match(describeNextSteps(found, at).join(), /changed nothing.*--skip-conflicts.*--conflicts FILE/);
});
