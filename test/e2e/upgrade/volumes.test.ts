/**
 * Checks that a Mysql keeps its data and passwords across an operator upgrade. The test uses only features of
 * the first release, so that --from may name any release.
 */
import assert from 'node:assert/strict';
import { e2eTest } from '../support/e2e.ts';
import { pollCluster } from '../support/kubectl.ts';
import { assertSameRows, inMember, local, podsOf, primaryOf } from '../support/members.ts';
import { suite } from '../support/names.ts';
import { asleep, install } from '../support/operator.ts';
import { realMysql } from '../support/samples.ts';
import { allSettled, installReleased, members, secretsOf } from './takeover.ts';

const AS_ROOT = 'MYSQL_PWD=$1 timeout 10 mysql --no-defaults -h m -u root -NBe "$2"';

e2eTest(
  'a Mysql that an earlier operator version created keeps its rows and passwords after an operator upgrade, and after a rolling restart of its pods',
  async (at) => {
    await installReleased();
    await at.apply(realMysql('m'));
    await at.until('m', 'Healthy', 300);
    await local(
      at,
      await primaryOf(at, 'm'),
      'CREATE DATABASE app; CREATE TABLE app.rows_ (id INT PRIMARY KEY); INSERT INTO app.rows_ VALUES (1)',
    );
    const pods = await members(at);
    const { data: credentials } = await at.get('secret', 'm-credentials');
    const rowsWith = (id: number) =>
      pollCluster('root writes with its old password', 60, async () => {
        const sql = `REPLACE INTO app.rows_ VALUES (${id}); SELECT GROUP_CONCAT(id ORDER BY id) FROM app.rows_`;
        return (await inMember(at, 'm-0', AS_ROOT, atob(credentials['root-password']), sql)).trim();
      });

    await install(suite().overlay);
    await allSettled(at, ['m']);
    assert.deepEqual(await members(at), pods);
    assert.equal(await rowsWith(2), '1,2');

    // Wait until the earlier reconciler has ended, because it could still put its own pod template back.
    await asleep(300);
    const uids = pods.map((pod) => pod.split(' ')[1]);
    await at.kubectl('rollout', 'restart', 'statefulset', 'm');
    await pollCluster('each member has a new pod', 600, async () => {
      const now = await at.list('pod', 'app=mysql');
      return now.length === uids.length && now.every(({ metadata }) => !uids.includes(metadata.uid));
    });
    await allSettled(at, ['m']);
    assert.equal(await rowsWith(3), '1,2,3');
    await assertSameRows(at, podsOf('m', 3));
    assert.partialDeepStrictEqual((await secretsOf(at, 'm'))['m-credentials'], credentials);
  },
  { minutes: 25 },
);
