/** Runs backups, binlog archiving and restores of real servers against a fake object store. */
import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { JobSpec } from 'kubernetes-types/batch/v1.d.ts';
import type { MysqlSpec } from '../../../src/api/mysql.ts';
import { refOf } from '../../../src/api/object-names-labels-and-ports.ts';
import { sourcesIn } from '../../../src/backup/archiver/choose-source-members.ts';
import { type Shipment, ship } from '../../../src/backup/archiver/ship-segments.ts';
import { memberBinlogReader } from '../../../src/backup/archiver/start-server.ts';
import { Catalogue } from '../../../src/backup/repository/backup-catalogue.ts';
import { BinlogCatalogue } from '../../../src/backup/repository/binlog-catalogue.ts';
import { keyFrom } from '../../../src/backup/repository/encryption.ts';
import { parseTerminationMessage } from '../../../src/backup/status/termination-message.ts';
import { storeFrom } from '../../../src/backup/store/from-env.ts';
import { backupJob, verifyJob } from '../../../src/controller/features/backup/desired-cronjobs.ts';
import { ADOPT_CONTAINER, restoreJob } from '../../../src/controller/features/backup/desired-restore.ts';
import type { FakeStore } from '../../../src/dev/fakes/store/index.ts';
import { aCluster } from '../../support/cluster.ts';
import { ACCESS, type Machine, membersOf } from './group.ts';
import { runJob } from './job.ts';
import type { Pod } from './pod.ts';

const { signal } = new AbortController();
const IMAGE = 'operator:1';
const KEY = 'the key of the backups';

/**
 * Server settings that change what a statement does, but are not in the binlog. A restore must use the same
 * ones to replay the binlog correctly.
 */
export const CONFIG = { innodb_ft_min_token_size: '2', partial_revokes: 'ON' };

export type Requested = NonNullable<MysqlSpec['restore']>;

/** A fake bucket, with methods that run one Mysql's backup Job, restore Job and archiver against it. */
export class Bucket implements AsyncDisposable {
  readonly fake: FakeStore;
  readonly #machine: Machine;

  constructor(fake: FakeStore, machine: Machine) {
    this.fake = fake;
    this.#machine = machine;
  }

  get #store() {
    return { bucket: 'backups', endpoint: this.fake.url, credentialsSecret: 's3' };
  }

  /** Creates a pod that has an empty volume and the encryption key of the backups. */
  async volume(): Promise<Pod> {
    const pod = await this.#machine.pod(0);
    await pod.prepare();
    await pod.configure(CONFIG);
    await mkdir(join(pod.folder, 'keys'));
    await writeFile(join(pod.folder, 'keys', 'key'), KEY);
    return pod;
  }

  /** Runs the backup Job with these members as donors, and returns its termination message. */
  async backUp(...members: readonly Pod[]): Promise<string> {
    const backup = { store: this.#store };
    const { spec } = backupJob(aCluster({ backup }).observed().mysql, backup, IMAGE);
    const pod = await this.volume();
    const said = await runJob(pod, spec?.jobTemplate.spec, this.fake.env, {
      DONORS: members.map(({ port }) => `127.0.0.1:${port}`).join(),
    });
    await this.#machine.remove([pod]);
    return said;
  }

  /** Returns the spec of the verification Job. */
  verification(): JobSpec {
    const backup = { store: this.#store };
    const { spec } = verifyJob(aCluster({ backup }).observed().mysql, backup, IMAGE);
    return spec?.jobTemplate.spec ?? assert.fail('no Job');
  }

  /** Returns the spec of the restore Job for this request. */
  job(request: Requested): JobSpec {
    const restore = { store: this.#store, ...request };
    return restoreJob(aCluster({ restore }).observed().mysql, restore, IMAGE).spec ?? assert.fail('no Job');
  }

  /**
   * Runs only the first init containers of the restore Job, which fetch the backup from the bucket. It stops
   * before the container of adopt.sh, which prepares the data for the new Mysql.
   */
  async fetch(pod: Pod, { template }: JobSpec): Promise<void> {
    const steps = template.spec?.initContainers ?? [];
    const containers = steps.slice(
      0,
      steps.findIndex(({ name }) => name === ADOPT_CONTAINER),
    );
    await runJob(pod, { template: { spec: { containers } } }, this.fake.env);
  }

  /**
   * Runs the restore Job. Returns the pod with the restored volume, and the Job's message about what it has
   * restored.
   */
  async restore(request: Requested): Promise<{ readonly pod: Pod; readonly message: string }> {
    const pod = await this.volume();
    const outcome = parseTerminationMessage(await runJob(pod, this.job(request), this.fake.env));
    assert.ok(outcome && 'restored' in outcome, pod.log);
    return { pod, message: outcome.restored.message };
  }

  /**
   * Uploads the new part of the source's binlog to the bucket. `times` is the number of archivers that do so
   * concurrently, and `others` are the remaining members of the source's group. Returns the bytes of log
   * that the first archiver has uploaded.
   */
  async archive(source: Pod, times = 1, others: readonly Pod[] = []): Promise<number> {
    const { member, port } = source;
    const members = [member, ...others.map((pod) => pod.member)];
    const cluster = refOf(aCluster().observed().mysql);
    const store = storeFrom(this.fake.env);
    const read = memberBinlogReader(() => port);
    const reconcile = async () => {
      const rereadSources = async () =>
        sourcesIn(members, await membersOf(source, ...others).report(members, ACCESS, signal));
      const shipment: Shipment = {
        cluster,
        store,
        key: keyFrom(Buffer.from(KEY)),
        log: new BinlogCatalogue(store, cluster),
        backups: new Catalogue(store, cluster),
        sources: (await rereadSources()) ?? assert.fail('there is no group'),
        rereadSources,
        read: (_, ...rest) => read(member, ACCESS, ...rest),
        clock: () => new Date(),
        around: new Date(),
        mayLeaveGap: true,
      };
      const { isDone, bytes } = await ship(shipment, signal);
      assert.ok(isDone);
      return bytes;
    };
    const [bytes = 0] = await Promise.all(Array.from({ length: times }, reconcile));
    return bytes;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.fake.close();
  }
}
