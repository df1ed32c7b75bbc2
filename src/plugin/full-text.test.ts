import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Mysql } from '../api/mysql.ts';
import type { Kubectl } from './client/kubectl.ts';
import { rebuildFullText } from './full-text.ts';

const kubectl = { exec: () => assert.fail('it has connected') } as unknown as Kubectl;
const rebuild = (spec: object, state: string) =>
  rebuildFullText(kubectl, {
    metadata: { name: 'db' },
    spec,
    status: { primary: 'db-0', members: [{ name: 'db-1', state }] },
  } as Mysql);

test('nothing is rebuilt on a follower, or while a member could not load its stopwords', async () => {
  await assert.rejects(rebuild({ follow: {} }, 'ONLINE'), /db follows a source.*rebuild the indexes there/);
  await assert.rejects(rebuild({}, 'RECOVERING'), /db-1 is RECOVERING/);
});
