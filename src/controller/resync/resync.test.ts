/** For whom a resync calls for the archive. For whom it posts events to the function: test/integration/function/resync.test.ts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyMysql } from '../../../test/support/hands.ts';
import { API_VERSION, KIND } from '../../api/names.ts';
import { serveCluster } from '../../dev/fakes/served.ts';
import { resync } from './resync.ts';

test('the resync calls for the archive of each Mysql whose binary log is late, and of no other', async () => {
  const clock = () => new Date('2026-01-01T03:00:00Z');
  await using served = await serveCluster({ clock });
  const { cluster, client } = served;
  for (const name of ['a', 'b'])
    applyMysql(cluster, { namespace: 'default', name }, { size: 1, image: 'mysql:8.4' });
  const late = { status: { backup: { behindSince: '2026-01-01T00:00:00Z' } } };
  const { api } = cluster;
  api.patch(api.kindOf(API_VERSION, KIND), 'default', 'a', 'merge', late, { subresource: 'status' });
  const called: string[] = [];
  const options = { cluster: client, clock, period: 5, concurrency: 1, all: false };
  const result = await resync(
    {
      ...options,
      post: async () => undefined,
      postToArchive: async ({ name }) => {
        called.push(name);
        return 'the answer was 503';
      },
      onUndelivered: () => assert.fail('the status tells why nothing is archived'),
    },
    AbortSignal.timeout(20_000),
  );
  assert.deepEqual(called, ['a']);
  assert.deepEqual([result.late, result.undelivered], [1, 0]);
});
