/**
 * Simulates a reader who follows a docs page on the cluster of `npm start`. The reader applies the page's
 * Mysqls and types its commands, section by section.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import type { Mysql } from '../../src/api/mysql.ts';
import { API_VERSION, KIND, type MysqlRef, podName } from '../../src/api/object-names-labels-and-ports.ts';
import type { State } from '../../src/api/reasons.ts';
import type { EmbeddedCluster } from '../../src/dev/fakes/embedded-cluster.ts';
import { at, conditionOf, nameOf } from '../../src/dev/fakes/kubernetes/index.ts';
import type { Server } from '../../src/dev/fakes/mysql/index.ts';
import type { Embedded } from '../../src/dev/local/start-embedded-operator.ts';
import { cloudEventPoster } from '../../src/runtime/event/post.ts';
import { NOTIFICATION } from '../../src/runtime/event/route-to-mysql.ts';
import type { Section } from '../support/pages.ts';

/** The Mysql that every docs page may assume to exist. */
export const SHOP = {
  apiVersion: API_VERSION,
  kind: KIND,
  metadata: { name: 'shop' },
  spec: { size: 3, image: 'docker.io/library/mysql:9.7' },
} as Mysql;

export interface World {
  readonly cluster: EmbeddedCluster;
  readonly shop: MysqlRef;
  readonly server: (ordinal: number) => Server;
}

/** A failure that a troubleshooting section describes. The section's commands must recover from it. */
export interface Trouble {
  readonly begins: (world: World) => void;
  /** The state that the Mysql reports during the failure. The default is the section's heading. */
  readonly state?: State;
  /** Removes the cause of the failure after the commands have run, if they cannot do so themselves. */
  readonly ends?: (world: World) => void;
  /** The state that the Mysql must reach afterwards. The default is Healthy. */
  readonly leadsTo?: State;
}

/** The timeout of each command and each wait, in milliseconds. */
const DEADLINE = 60_000;
const DELETE_POD = 'kubectl delete pod ';
/** The example time that the docs restore to. The tests replace it with the time of a real backup. */
const MOMENT = '2026-12-17T14:02:59Z';
/**
 * The editor for the docs' `kubectl edit` commands. It deletes server_id, a spec.config setting that the
 * operator refuses.
 */
const EDITOR = 'sed -i /^[[:space:]]*server_id:/d';

/**
 * Returns a function that runs one section of a page, in a namespace for that page. `folder` holds the plugin
 * and temporary files, and `troubles` maps section headings to the failures to inject.
 */
export async function aReader(
  { cluster, sink, kubeconfig }: Embedded,
  folder: string,
  page: string,
  troubles: Readonly<Record<string, Trouble>>,
) {
  const namespace = page.toLowerCase().replaceAll(/\W/g, '-');
  const KUBECONFIG = join(folder, namespace);
  const own = readFileSync(kubeconfig, 'utf8').replace('namespace: default', `namespace: ${namespace}`);
  writeFileSync(KUBECONFIG, own);
  const env = { ...process.env, EDITOR, KUBECONFIG, PATH: [folder, process.env.PATH].join(delimiter) };
  const type = (script: string) =>
    promisify(execFile)('bash', ['-c', `set -eo pipefail\n${script}`], {
      cwd: folder,
      env,
      timeout: DEADLINE,
    });
  await type(`kubectl create namespace ${namespace}`);

  const { api, model } = cluster;
  const shop = { namespace, name: 'shop' };
  const server = (ordinal: number) =>
    model.server(namespace, podName(shop.name, ordinal)) ?? assert.fail(`there is no server ${ordinal}`);
  const mysqls = () => api.list(api.kindOf(API_VERSION, KIND), namespace);
  const jobs = () => api.list(api.kindOf('batch/v1', 'Job'), namespace);

  /** Describes the status of the Mysqls and Jobs, for the message of a timeout. */
  const seen = () =>
    [
      ...mysqls().map((mysql) => `${nameOf(mysql)}: ${JSON.stringify(at(mysql, 'status', 'conditions'))}`),
      ...jobs().map((job) => `${nameOf(job)}: ${JSON.stringify(at(job, 'status'))}`),
    ].join('\n');

  const until = (what: string, holds: () => boolean) =>
    new Promise<void>((resolve, reject) => {
      const end = (settle: () => void) => {
        stop();
        clearTimeout(deadline);
        settle();
      };
      const look = () => void (holds() && end(resolve));
      const stop = api.onChange(look);
      const deadline = setTimeout(
        () => end(() => reject(new Error(`never came: ${what}\n${seen()}`))),
        DEADLINE,
      );
      look();
    });
  const rest = () =>
    until('nothing is under way', () =>
      [
        ...mysqls().map(
          (mysql) =>
            at(mysql, 'status', 'observedGeneration') === at(mysql, 'metadata', 'generation') &&
            conditionOf(mysql, 'Progressing')?.status === 'False',
        ),
        ...jobs().map((job) => (conditionOf(job, 'Complete') ?? conditionOf(job, 'Failed')) !== undefined),
      ].every(Boolean),
    );
  const isProtected = () => mysqls().some((mysql) => conditionOf(mysql, 'Protected')?.status === 'True');
  const reaches = (state: string) =>
    until(state, () =>
      mysqls().some((mysql) => nameOf(mysql) === shop.name && conditionOf(mysql, 'Ready')?.reason === state),
    );
  /** Triggers a reconcile at once, which the periodic resync would do within minutes. */
  const notify = cloudEventPoster({
    sink: new URL(sink),
    type: NOTIFICATION,
    from: 'test',
    clock: () => new Date(),
  });

  /** The latest manifest of each Mysql that the page has shown so far. */
  const manifests = new Map([[shop.name, SHOP]]);
  const apply = async () => {
    const documents = Array.from(manifests.values(), (mysql) => JSON.stringify(mysql));
    writeFileSync(join(folder, 'mysqls.json'), documents.join('\n'));
    // Write shop.yaml too, because the docs' commands may run `kubectl apply -f shop.yaml`.
    writeFileSync(join(folder, 'shop.yaml'), JSON.stringify(manifests.get(shop.name)));
    await type('kubectl apply -f mysqls.json');
    await rest();
  };

  return async ({ heading, steps }: Section): Promise<void> => {
    const trouble = troubles[heading];
    let isPrepared = false;
    for (const step of steps) {
      if (typeof step !== 'string') {
        manifests.set(step.metadata.name, step);
        isPrepared = false;
        continue;
      }
      if (!isPrepared) {
        await apply();
        trouble?.begins({ cluster, shop, server });
        if (trouble) await reaches(trouble.state ?? heading);
      }
      isPrepared = true;
      if (!trouble) await rest();
      // Before a point-in-time restore, wait for the Protected condition. If binlog archiving began after the
      // first backup, a second backup follows, and no restore can reach a time between the two.
      if (step.includes(MOMENT)) await until('the data are protected', isProtected);
      const backup = at(mysqls()[0], 'status', 'backup', 'lastSuccessfulBackup', 'time');
      await type(
        step
          .replaceAll('http://127.0.0.1:8080/', sink)
          .replaceAll(MOMENT, String(backup))
          // Turn --watch off, because nobody is here to end the command with Ctrl-C.
          .replaceAll('--watch', '--watch=false')
          // Do not wait: kubectl waits by name, and hangs if the pod is recreated before its watch begins.
          .replaceAll(DELETE_POD, `${DELETE_POD}--wait=false `),
      );
      if (step.includes(DELETE_POD))
        await until('the pod is gone', () =>
          api
            .list(api.kindOf('v1', 'Pod'), namespace)
            .every((pod) => !at(pod, 'metadata', 'deletionTimestamp')),
        );
    }
    if (!trouble) return;
    trouble.ends?.({ cluster, shop, server });
    await notify(shop, AbortSignal.timeout(DEADLINE));
    await reaches(trouble.leadsTo ?? 'Healthy');
  };
}
