/** From another release to this one, and back: the operator changes, and no database notices. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe } from 'node:test';
import { checkOut } from '../../support/release.ts';
import { missing } from '../../support/requires.ts';
import { eventually } from '../support/kubectl.ts';
import { suite } from '../support/names.ts';
import { buildImage, install, writeOverlay } from '../support/operator.ts';
import { s3In } from '../support/s3.ts';
import { type Story, story } from '../support/story.ts';
import { samplesOf } from './samples.ts';

/** Each pod of a member with what changes when it is replaced or started anew. */
async function members(at: Story) {
  const pods = await at.list('pod', 'app=mysql');
  return pods
    .filter(({ metadata }) => metadata.labels['statefulset.kubernetes.io/pod-name'])
    .map(
      ({ metadata, status }) =>
        `${metadata.name} ${metadata.uid} ${status.containerStatuses[0].restartCount}`,
    )
    .sort();
}

/** The paths of all fields that have a value, such as `tls.notAfter`; items of a list share one. */
const fieldsOf = (value: unknown, path = ''): readonly string[] => {
  if (Array.isArray(value)) return [...new Set(value.flatMap((one) => fieldsOf(one, `${path}[]`)))];
  if (typeof value !== 'object' || value === null) return [path];
  return Object.entries(value).flatMap(([key, child]) => fieldsOf(child, `${path}.${key}`));
};

async function statusFields(at: Story) {
  const mysqls = await at.list('mysql');
  return mysqls.flatMap(({ metadata, status }) => fieldsOf(status, metadata.name)).sort();
}

let looks = 0;

/** Changes each Mysql in a way that means nothing, and waits until the function has looked at all of them and found nothing to do. */
async function allSettled(at: Story, names: readonly string[]): Promise<void> {
  await eventually('a pass over each Mysql that writes nothing', 180, async () => {
    looks += 1;
    const known = at.passes().length;
    await at.kubectl('annotate', '--overwrite', 'mysql', '--all', `test/look=${looks}`);
    await eventually('a pass over each Mysql', 60, async () => {
      const seen = at.passes().slice(known);
      return names.every((name) => seen.some(({ cluster }) => cluster.endsWith(`/${name}`)));
    });
    return at
      .passes()
      .slice(known)
      .every(({ state, writes }) => state === 'Healthy' && writes === 0);
  });
}

describe('an upgrade', () => {
  story(
    'and the way back disturb no pod and lose no field of the status',
    async (at) => {
      const release = checkOut(suite().from, join(suite().dumps, '..'));
      const work = join(release, '.cache/upgrade');
      const before = writeOverlay(join(work, 'overlay'), buildImage(work, release));
      await install(before);
      const store = await s3In(at);
      const names = new Set<string>();
      for (const mysql of samplesOf(release, store)) {
        const { name } = mysql.metadata;
        await at.apply(mysql);
        await at.until(name, 'Healthy', 400);
        if (mysql.spec.backup)
          await at.kubectl('wait', '--for=condition=Protected', `mysql/${name}`, '--timeout=300s');
        names.add(name);
      }
      await allSettled(at, [...names]);
      const pods = await members(at);
      const fields = await statusFields(at);
      assert.ok(pods.length >= names.size);

      for (const overlay of [suite().overlay, before]) {
        await install(overlay);
        await allSettled(at, [...names]);
        assert.deepEqual(await members(at), pods);
        const now = await statusFields(at);
        assert.deepEqual(
          fields.filter((field) => !now.includes(field)),
          [],
        );
      }
    },
    { minutes: 40, skip: suite().s3Image ? undefined : missing('--s3-image') },
  );
});
