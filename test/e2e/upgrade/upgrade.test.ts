/** Upgrades the operator from a release to this build and rolls it back, without disturbing any database. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { missing } from '../../support/requires.ts';
import { e2eTest } from '../support/e2e.ts';
import { suite } from '../support/names.ts';
import { install } from '../support/operator.ts';
import { s3In } from '../support/s3.ts';
import { samplesOf } from './samples.ts';
import { allSettled, hasMemberRouting, installReleased, members, statusFields } from './takeover.ts';

describe('an upgrade', () => {
  e2eTest(
    'an operator upgrade and its rollback restart no pod and lose no field of the status',
    async (at) => {
      const { release, before } = await installReleased();
      const store = await s3In(at);
      const names = new Set<string>();
      for (const mysql of samplesOf(release, store)) {
        const { name } = mysql.metadata;
        await at.apply(mysql);
        await at.until(name, 'Healthy', 400);
        if (mysql.spec.backup)
          await at.kubectl('wait', '--for=condition=Protected', `mysql/${name}`, '--timeout=300s');
        await hasMemberRouting(at, name);
        names.add(name);
      }
      await allSettled(at, [...names]);
      const pods = await members(at);
      const fields = await statusFields(at);
      assert.ok(pods.length >= names.size);

      for (const overlay of [suite().overlay, before]) {
        await install(overlay);
        await allSettled(at, [...names]);
        // Read the status before the pods, because statusFields waits until the agents have been replaced.
        const now = await statusFields(at);
        assert.deepEqual(await members(at), pods);
        assert.deepEqual(
          fields.filter((field) => !now.includes(field)),
          [],
        );
      }
    },
    { minutes: 40, skip: suite().s3Image ? undefined : missing('--s3-image') },
  );
});
