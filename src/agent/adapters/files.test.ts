import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../test/support/folder.ts';
import { rememberedIn } from './files.ts';

test('a value outlives the agent, and one that a crash of the node has damaged is forgotten', () => {
  using run = temporaryFolder();
  const ofNewAgent = () => rememberedIn(run.path)('service');
  ofNewAgent().set({ serves: 2 });
  assert.deepEqual(ofNewAgent().get(), { serves: 2 });
  writeFileSync(join(run.path, 'agent', 'service'), Buffer.alloc(12));
  assert.equal(ofNewAgent().get(), undefined);
});
