/**
 * Runs the tutorial's code blocks that are marked `console on a cluster`, which also deploy the example
 * application. Only the images, the namespace and the StorageClass differ from the page.
 */
import assert from 'node:assert/strict';
import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { temporaryFolder } from '../../support/folder.ts';
import { ROOT, tutorialCommands } from '../../support/pages.ts';
import { missing } from '../../support/requires.ts';
import { type E2eTest, e2eTest } from '../support/e2e.ts';
import { pollCluster } from '../support/kubectl.ts';
import { local, primaryOf, signal, switchTo } from '../support/members.ts';
import { suite } from '../support/names.ts';
import { load } from '../support/tools.ts';
import { exampleImage } from './tutorial/image.ts';
import { shellIn } from './tutorial/shell.ts';

e2eTest(
  'tutorial: following the tutorial, the Mysql of the example application sleeps, fails over and has a mistake undone, and the application stores each note exactly once',
  async (at) => {
    using folder = temporaryFolder();
    const image = `dev.local/notes:${at.namespace}`;
    const fit = (text: string) =>
      text
        .replaceAll('.default.svc', `.${at.namespace}.svc`)
        .replaceAll('dev.local/notes:1', image)
        .replaceAll(/docker.io\/library\/mysql:\S+/g, suite().mysqlImage)
        .replaceAll(/docker.io\/versity\/\S+/g, `${suite().s3Image}`);
    const example = join(folder.path, 'docs/example');
    cpSync(join(ROOT, 'docs/example'), example, { recursive: true });
    for (const file of globSync(join(example, 'deploy/*')))
      writeFileSync(file, fit(readFileSync(file, 'utf8')));
    await bindVolumesLate(at, join(example, 'deploy/mysql.yaml'));
    await load.run(await exampleImage(example, image));

    // Create dist/, which a reader of the tutorial already has from building the kubectl plugin.
    mkdirSync(join(folder.path, 'dist'));
    const type = await shellIn(folder.path, at.namespace);
    for (const { command, output } of tutorialCommands()) {
      console.log(`$ ${command}`);
      const printed = await type(fit(command));
      if (output) assert.equal(printed, output, `${command} printed ${printed}`);
    }
    const leftovers = () => at.kubectl('get', 'job,pod,pvc', '-o', 'name');
    await pollCluster('the undo has left nothing', 120, async () => !/shop-undo/.test(await leftovers()));
    await writeThroughFaults(at);
    await at.kubectl('delete', 'ksvc,mysqldatabase', 'notes');
  },
  { minutes: 25, skip: suite().s3Image ? load.missing : missing('--s3-image') },
);

/**
 * Gives the Mysql the StorageClass `late`, if the cluster has it. That class binds a volume only with its
 * first pod, as the default class does on the reader's kind cluster.
 */
async function bindVolumesLate(at: E2eTest, manifest: string): Promise<void> {
  if (!(await at.kubectl('get', 'storageclass', 'late', '--ignore-not-found', '-o', 'name'))) return;
  const mysql = parseDocument(readFileSync(manifest, 'utf8'));
  mysql.setIn(['spec', 'storage', 'storageClassName'], 'late');
  writeFileSync(manifest, mysql.toString());
}

const WRITER = `for i in {1..5000}; do
  [ ! -e /tmp/stop ] || exit 0
  curl -sSf -o /dev/null -d "load $1 $i" "$0" || exit
  echo "load $1 $i"; sleep 0.1
done; exit 1`;

/**
 * Posts notes to the example application during a switchover and while the primary is frozen, and checks that
 * each is stored once. Like a primary on a lost node, a frozen one closes no connection.
 */
async function writeThroughFaults(at: E2eTest): Promise<void> {
  const url = `http://notes.${at.namespace}.svc.cluster.local`;
  const write = (name: string) => at.kubectl('exec', 'client', '--', 'bash', '-c', WRITER, url, name);
  const stored = async () =>
    linesOf(
      await local(at, await primaryOf(at, 'shop'), "SELECT text FROM notes.notes WHERE text LIKE 'load %'"),
    );
  const writesGoOn = async () => {
    const { length } = await stored();
    await pollCluster('more notes', 60, async () => (await stored()).length > length + 10);
  };
  const faults = async () => {
    await writesGoOn();
    await switchTo(at, 'shop', (await primaryOf(at, 'shop')) === 'shop-0' ? 1 : 0);
    await writesGoOn();
    const frozen = await primaryOf(at, 'shop');
    await signal(at, frozen, 'STOP');
    await pollCluster('another primary', 60, async () => (await primaryOf(at, 'shop')) !== frozen);
    await writesGoOn();
    await signal(at, frozen, 'CONT');
    await at.until('shop', 'Healthy', 120);
    await at.kubectl('exec', 'client', '--', 'touch', '/tmp/stop');
  };
  await at.until('shop', 'Healthy', 120);
  const [, ...acknowledged] = await Promise.all([faults(), write('a'), write('b'), write('c')]);
  assert.deepEqual(await stored(), linesOf(acknowledged.join('')));
}

const linesOf = (text: string) => text.split('\n').filter(Boolean).sort();
