import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPlan } from './format-plan.ts';

test('the plan of an undo lists counts, conflicts by reason, objects, statements and notes, with control characters escaped', () => {
  const counts = { database: 'shop', putBack: 12, remove: 0, change: 3 };
  const lines = formatPlan({
    tables: [
      { ...counts, table: 'a\n', conflicts: { changed: 2, deleted: 1, check: 0 } },
      { ...counts, table: 'b', conflicts: {} },
    ],
    objects: ['the table shop.\x1b'],
    statements: ['RENAME TABLE `\r` TO b;'],
    notes: ['A note\u202e.'],
    committed: '',
    hasWork: true,
  });
  assert.deepEqual(lines, [
    'TABLE          PUT BACK   REMOVE   CHANGE   CONFLICTS',
    'shop.a\\u000a   12         0        3        2 changed, 1 deleted',
    'shop.b         12         0        3        0',
    '',
    'The reasons why a row cannot be reverted:',
    '  changed: changed by a later write',
    '  deleted: deleted by a later write',
    '',
    'The undo creates again:',
    '  the table shop.\\u001b',
    '',
    'It does not run these statements, and leaves them to you:',
    '  RENAME TABLE `\\u000d` TO b;',
    '',
    'A note\\u202e.',
    '',
  ]);
});
