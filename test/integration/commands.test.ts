/**
 * Runs the commands in the docs as a reader would type them, on the cluster of `npm start` with simulated
 * servers. A block that cannot run there says so after its fence: "console not run: needs Knative".
 */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import manifest from '../../package.json' with { type: 'json' };
import { API_VERSION, KIND } from '../../src/api/object-names-labels-and-ports.ts';
import { nameOf, namespaceOf } from '../../src/dev/fakes/kubernetes/index.ts';
import { parseOptions } from '../../src/dev/local/options.ts';
import { Printer } from '../../src/dev/local/output/printer.ts';
import { type Embedded, startEmbedded } from '../../src/dev/local/start-embedded-operator.ts';
import { pages, type Section, sectionsOf } from '../support/pages.ts';
import { installPlugin } from '../support/plugin.ts';
import { requiresKubectl } from '../support/requires.ts';
import { applyMysql, deleteObject, editObject } from '../support/user-actions.ts';
import { aReader, SHOP, type Trouble, type World } from './reader.ts';

test('every npm script that the docs mention exists in package.json', () => {
  const named = pages.flatMap(({ text }) =>
    Array.from(text.matchAll(/npm run ([\w:]+)/g), ([, name = '']) => name),
  );
  assert.ok(named.length > 10);
  for (const name of named) assert.ok(name in manifest.scripts, name);
});

const change =
  (spec: object) =>
  ({ cluster, shop }: World): void =>
    editObject(cluster, API_VERSION, KIND, shop, { spec: { ...spec } });
const freezeTwo = ({ cluster: { model }, server }: World): void => {
  for (const ordinal of [1, 2]) model.pause(server(ordinal));
};

const TROUBLES: Readonly<Record<string, Trouble>> = {
  QuorumLost: {
    begins: freezeTwo,
    ends: ({ cluster: { model }, server }) => {
      for (const ordinal of [1, 2]) model.resume(server(ordinal));
    },
  },
  'Accept the loss of members': { begins: freezeTwo, state: 'QuorumLost', leadsTo: 'Joining' },
  FullOutage: {
    begins: ({ cluster: { model }, server }) => {
      for (const ordinal of [0, 1, 2]) model.kill(server(ordinal));
      model.hang(server(1));
    },
    ends: ({ cluster: { model }, server }) => model.hang(server(1), false),
  },
  WaitingForPods: { begins: change({ image: 'bad:1' }) },
  Errant: {
    begins: ({ cluster: { model }, server }) => {
      model.writeErrant(server(2));
      model.kill(server(2));
    },
  },
  Invalid: { begins: change({ config: { server_id: '7' } }) },
  NameConflict: {
    begins: ({ cluster, shop }) => {
      deleteObject(cluster, API_VERSION, KIND, shop);
      cluster.settle();
      const metadata = { name: 'shop-read', namespace: shop.namespace };
      const service = { apiVersion: 'v1', kind: 'Service', metadata, spec: { ports: [{ port: 80 }] } };
      cluster.applyYaml(JSON.stringify(service));
      applyMysql(cluster, shop, SHOP.spec);
    },
  },
  Hibernated: { begins: change({ size: 0 }) },
  Paused: { begins: change({ paused: true }) },
};

test('each failure that is injected to test the commands in the troubleshooting docs has a docs section with a matching heading', () => {
  const headings = pages.flatMap(sectionsOf).map(({ heading }) => heading);
  for (const trouble of Object.keys(TROUBLES)) assert.ok(headings.includes(trouble), trouble);
});

const withoutKubectl = requiresKubectl();

describe('the commands of', { skip: withoutKubectl }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'commands-'));
  const shown: string[] = [];
  let embedded: Embedded;
  before(async () => {
    const options = ['--model', '--no-sample', '--speed', '20', '--port', '0', '--page-port', '0'];
    embedded = await startEmbedded(parseOptions(options), new Printer('verbose', (line) => shown.push(line)));
    // Lengthen the simulated unreachable-majority timeout, or the state QuorumLost would last only about a
    // second at 20 times real speed.
    Object.assign(embedded.cluster.model.times, { unreachableMajority: 600_000 });
    embedded.cluster.applyYaml('{ apiVersion: v1, kind: Namespace, metadata: { name: mysql-operator } }');
    installPlugin(folder);
  });
  after(async () => {
    await embedded?.[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });

  /** Deletes all Mysqls, whose members and agents would otherwise keep running during every later page. */
  const deleteMysqls = (): void => {
    const { cluster } = embedded;
    for (const mysql of cluster.api.list(cluster.api.kindOf(API_VERSION, KIND)))
      deleteObject(cluster, API_VERSION, KIND, { namespace: namespaceOf(mysql), name: nameOf(mysql) });
  };

  const hasCommands = ({ steps }: Section) => steps.some((step) => typeof step === 'string');
  for (const page of pages) {
    const sections = sectionsOf(page);
    if (!sections.some(hasCommands)) continue;
    test(page.page, async (whole) => {
      const read = await aReader(embedded, folder, page.page, TROUBLES);
      whole.after(deleteMysqls);
      let skip: string | false = false;
      for (const section of sections) {
        if (!hasCommands(section)) {
          await read(section);
          continue;
        }
        await whole.test(section.heading, { skip }, async (context) => {
          shown.length = 0;
          await read(section).catch((error: unknown) => {
            skip = 'a section before it has failed';
            context.diagnostic(shown.slice(-30).join('\n'));
            throw error;
          });
        });
      }
    });
  }
});
