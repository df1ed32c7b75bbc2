import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CommandError, Forbidden, type Kubectl } from './client/kubectl.ts';
import { collectSupportReport } from './support-report.ts';

const failingOnSecrets = (error: Error) =>
  ({
    text: async () => 'some output\n',
    list: async (resource: string) => (resource === 'secret' ? Promise.reject(error) : []),
  }) as unknown as Kubectl;

test('no support report is written when reading the Secrets times out, because it could not be redacted', async () => {
  const kubectl = failingOnSecrets(new CommandError('request timed out'));
  await assert.rejects(collectSupportReport(kubectl, 'db'), /no report was written.*request timed out/);
});

test('a user who may not read Secrets still gets a support report', async () => {
  const files = await collectSupportReport(failingOnSecrets(new Forbidden('you may not list secrets')), 'db');
  assert.equal(files['version.txt'], 'some output\n');
});

test("a support report has a Mysql's sources, but no token of a sink's URL, no answer of a sink and no key of a backfill", async () => {
  const message =
    'The event was not delivered: the sink answers 400 with the text "bad \\"PRIVATE\\" row". To send it again';
  const url = 'https://sink.test/PRIVATE?token=PRIVATE';
  const source = (name: string, mysql: string) => ({
    metadata: { name },
    spec: { mysql: { name: mysql }, sink: { uri: 'in?token=PRIVATE' } },
    status: { sinkUri: url, conditions: [{ message }] },
  });
  const objects: Record<string, object[]> = {
    'mysqlsources.example.com': [source('orders', 'db'), source('PRIVATE', 'other')],
    pod: [
      { metadata: { name: 'orders.mysqlsource-1' }, env: [{ value: JSON.stringify({ sink: { url } }) }] },
    ],
    'deployment,configmap': [
      {
        data: {
          position: JSON.stringify({ backfill: { table: { after: ['PRIVATE'] } } }),
          report: JSON.stringify({ message }),
        },
      },
    ],
  };
  const kubectl = {
    text: async ([verb]: string[]) =>
      verb === 'logs' ? `${JSON.stringify({ msg: message })}\n` : 'some output\n',
    list: async (resource: string) => objects[resource] ?? [],
  } as unknown as Kubectl;
  const files = await collectSupportReport(kubectl, 'db');
  assert.doesNotMatch(JSON.stringify(files), /PRIVATE/);
  assert.match(files['mysqlsources.json'] ?? '', /https:\/\/sink.test\/\[left out\]/);
  assert.match(
    files['logs/orders.mysqlsource-1.txt'] ?? '',
    /answers 400 with the text \[left out\]\. To send/,
  );
});
