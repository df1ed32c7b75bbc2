import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '../gtid.ts';
import { clonesToJoin } from './clone-status-and-threshold.ts';
import { isFollowerGroup } from './follower-group-uuids.ts';
import { undoUuid } from './undo-gtids.ts';

const GROUP = '3e11fa47-71ca-51e1-9e33-c80aa9429562';
const UNDO = undoUuid('8'.repeat(22));

test('a member that has missed an undo replays it, but one that has missed a standalone write is cloned', () => {
  const clonesFor = (source: string) =>
    clonesToJoin(parseGtidSet(`${GROUP}:1-5`), [{ executed: `${GROUP}:1-5,${source}:1` }], GROUP);
  assert.deepEqual([clonesFor(UNDO), clonesFor('11111111-1111-1111-1111-111111111111')], [false, true]);
});

test("an undo's UUID is not taken for a follower's group", () => {
  assert.equal(isFollowerGroup(UNDO), false);
});
