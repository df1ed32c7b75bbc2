/** Passes of the archive function over one Mysql on an embedded cluster. The store may be a real one, and so may the members. */

import type { MysqlSpec } from '../../src/api/mysql.ts';
import { ANNOTATION, backupName, refKey } from '../../src/api/object-names-labels-and-ports.ts';
import { type ArchiverPorts, archive } from '../../src/backup/archiver/run.ts';
import { BinlogCatalogue } from '../../src/backup/repository/binlog-catalogue.ts';
import type { Segment } from '../../src/backup/repository/index-of-one-segment.ts';
import { type ArchiverStatus, parseArchiverStatus } from '../../src/backup/status/archiver-status.ts';
import { storeFrom } from '../../src/backup/store/from-env.ts';
import type { Store } from '../../src/backup/store/store.ts';
import type { ReconcileResult } from '../../src/runtime/server/reconcile-result.ts';
import { REF, type Stage, signal } from './stage.ts';

type StoreEnv = Readonly<Record<string, string>>;

export class ArchiveStage {
  readonly stage: Stage;
  /** Mysqls for which the reconcile function was notified. */
  readonly notified: string[] = [];
  /** No notification arrives. */
  losesNotifications = false;
  readonly #env: StoreEnv;
  readonly #logs: Pick<ArchiverPorts, 'members' | 'read'>;

  /** `env`: leads a client to the store. */
  constructor(stage: Stage, env: StoreEnv, logs: Pick<ArchiverPorts, 'members' | 'read'>) {
    this.stage = stage;
    this.#env = env;
    this.#logs = logs;
  }

  /** Makes a Mysql with backups, and waits until it is converged. Nothing is archived by then. */
  async begin(spec: Partial<MysqlSpec> = {}, backup: Partial<MysqlSpec['backup']> = {}): Promise<void> {
    const { STORE_BUCKET: bucket = '', STORE_ENDPOINT: endpoint = '' } = this.#env;
    // without it, there is no CronJob that could bear the record
    Object.assign(this.stage.ports, { ownImage: async () => 'operator:1' });
    this.allow();
    this.stage.apply({
      backup: { store: { bucket, endpoint, credentialsSecret: 's3' }, ...backup },
      ...spec,
    });
    await this.stage.converged();
  }

  /** Gives the archive function credentials that the store takes. */
  allow(): void {
    const { AWS_ACCESS_KEY_ID = '', AWS_SECRET_ACCESS_KEY = '' } = this.#env;
    this.secret('s3', { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY });
  }

  secret(name: string, stringData: Readonly<Record<string, string>>): void {
    const { namespace } = REF;
    this.stage.cluster.applyYaml(
      JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name }, stringData }),
    );
  }

  reconcile(): Promise<ReconcileResult> {
    const { cluster, clock } = this.stage.ports;
    const notify = async () => {
      this.notified.push(refKey(REF));
      if (!this.losesNotifications) await this.stage.reconcile();
      return undefined;
    };
    const env = { STORE_RETRY_SECONDS: '0' };
    return archive(REF, { cluster, clock, env, notify, ...this.#logs }, signal());
  }

  get archiverStatus(): ArchiverStatus | undefined {
    const { api } = this.stage.cluster;
    const cronJob = api.find(api.kindOf('batch/v1', 'CronJob'), REF.namespace, backupName(REF.name));
    const { annotations = {} } = (cronJob?.metadata ?? {}) as { annotations?: Record<string, string> };
    return parseArchiverStatus(annotations[ANNOTATION.archived]);
  }

  get store(): Store {
    return storeFrom(this.#env);
  }

  get log(): BinlogCatalogue {
    return new BinlogCatalogue(this.store, REF);
  }

  /** All segments of the timeline that the record tells of. */
  segments(): Promise<readonly Segment[]> {
    return Array.fromAsync(this.log.segments(this.archiverStatus?.history ?? '', new Date(0), signal()));
  }
}
