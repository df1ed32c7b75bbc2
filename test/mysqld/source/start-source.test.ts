/** Follows the manual's steps for a MysqlSource under `npm start`, with a real server and real kubectl. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { samplePath } from '../../../src/dev/paths.ts';
import { eventually } from '../../support/eventually.ts';
import { noMysqld, without } from '../support/installation.ts';
import { Start } from '../support/start.ts';

test("npm start prints a source's events after the commands in its status, and the source sleeps and wakes with its Mysql", {
  skip: noMysqld || without('sources', '8.0.20'),
}, async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'source-'));
  const file = join(folder.path, 'mysql.yaml');
  const spec = { size: 1, image: 'mysql:8.4', sleep: { afterIdle: '1m' } };
  await writeFile(
    file,
    JSON.stringify({
      apiVersion: 'example.com/v1alpha1',
      kind: 'Mysql',
      metadata: { name: 'mysql-sample' },
      spec,
    }),
  );
  const start = new Start('--file', file);
  try {
    const { kubeconfig } = await start.reported('kubeconfig');
    const env = { ...process.env, KUBECONFIG: String(kubeconfig), KUBECACHEDIR: folder.path };
    const sh = async (command: string) => (await promisify(execFile)('sh', ['-c', command], { env })).stdout;
    const sql = (...statements: string[]) => start.sql('mysql-sample', ...statements);
    const reports = (reason: string) => start.reported('source', (line) => line.reason === reason);
    const runsAdvice = async (reason: string) =>
      sh(String((await reports(reason)).message).replace(/.* run: /, ''));
    const printed = (id: number) =>
      start.reported('change', ({ data }) => JSON.parse(String(data)).key?.id === id);
    const started =
      "SELECT UNIX_TIMESTAMP() - VARIABLE_VALUE AS at FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Uptime'";
    const [before] = await sql('CREATE DATABASE app', 'CREATE TABLE app.t (id INT PRIMARY KEY)', started);

    await sh(`kubectl apply -f ${samplePath('mysqlsource-sample.yaml')}`);
    await runsAdvice('MysqlNotPrepared');
    await reports('Streaming');
    const [after] = await sql('INSERT INTO app.t VALUES (1)', started);
    assert.ok(Math.abs(Number(after?.at) - Number(before?.at)) <= 1, 'the edit has restarted the server');
    await printed(1);
    assert.match(
      await sh('kubectl get mysqlsource'),
      /changes +mysql-sample +http:\/\/event-display\S+ +True +Streaming +0 /,
    );

    await sql("SET binlog_format = 'STATEMENT'", 'INSERT INTO app.t VALUES (2)');
    await sql('INSERT INTO app.t VALUES (3)');
    await runsAdvice('NotDecodable');
    await printed(3);

    await reports('Asleep');
    await eventually('only the doorbell runs', 90, async () =>
      /^pod\/\S+doorbell\S+\n$/.test(await sh('kubectl get pods -o name')),
    );
    await sql('INSERT INTO app.t VALUES (4)');
    await printed(4);
    assert.equal(start.lines.filter((line) => 'change' in line).length, 3);
  } finally {
    await start.end('SIGINT');
  }
});
