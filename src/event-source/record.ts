/** Saves a source's position and status report in its ConfigMap, the only object that its pod may access. */
import type { ConfigMap } from 'kubernetes-types/core/v1.d.ts';
import { controllerOf } from '../api/kubernetes-object.ts';
import { FIELD_MANAGER, type MysqlRef } from '../api/object-names-labels-and-ports.ts';
import { sourceObjectName } from '../api/source.ts';
import { positionIn, reportIn, type SourcePosition, type SourceReport } from '../api/source-record.ts';
import type { Live } from '../kubernetes/client-interface.ts';
import type { Send } from '../kubernetes/request.ts';
import { objectPath } from '../kubernetes/resource-paths.ts';

const REQUEST_TIMEOUT_MS = 5_000;

/** Another pod or another MysqlSource has taken the ConfigMap since this pod read it. */
export class TakenOver extends Error {}

/** The ConfigMap belongs to a new MysqlSource with the same name, so this pod's settings are out of date. */
export class OtherOwner extends TakenOver {}

export class SourceRecord {
  readonly #send: Send;
  readonly #path: string;
  /** The ConfigMap as it was last read or written, or undefined after a write whose outcome is unknown. */
  #live: Live<ConfigMap> | undefined;
  /** The ConfigMap's data at the last `load`. For the active pod, that is just before it became active. */
  #loaded: ConfigMap['data'];
  /** The UID of the MysqlSource that owned the ConfigMap when this pod started. */
  #owner: string | undefined;
  #answeredAt = 0;
  readonly #trustMs: number;

  /**
   * `save` reads the ConfigMap again if the last response from the API server is `trustMs` old. An idle
   * source writes nothing, and would otherwise not notice that the ConfigMap was deleted.
   */
  constructor(send: Send, { namespace, name }: MysqlRef, trustMs: number) {
    this.#send = send;
    this.#trustMs = trustMs;
    this.#path = objectPath('ConfigMap', namespace, sourceObjectName(name));
  }

  async load(): Promise<Live<ConfigMap>> {
    this.#live = await this.#get();
    this.#loaded = this.#live.data;
    this.#owner ??= controllerOf(this.#live)?.uid;
    return this.#live;
  }

  /** Writes what has changed. Calls must not overlap. Throws TakenOver, Retryable or Permanent. */
  async save(position: SourcePosition | undefined, report: SourceReport, lease?: string): Promise<void> {
    if (performance.now() - this.#answeredAt >= this.#trustMs) this.#live = undefined;
    const live = this.#live ?? (await this.#reread(report.pod));
    const data = {
      ...(position && { position: JSON.stringify(position) }),
      report: JSON.stringify(report),
      ...(lease !== undefined && { lease }),
    };
    if (Object.entries(data).every(([key, text]) => live.data?.[key] === text)) return;
    const { resourceVersion } = live.metadata;
    this.#live = undefined;
    this.#live = await this.#request({
      method: 'PATCH',
      query: { fieldManager: `${FIELD_MANAGER}-source` },
      contentType: 'application/merge-patch+json',
      body: { metadata: { resourceVersion }, data },
    });
  }

  /**
   * Reads the ConfigMap again, and throws TakenOver if another pod has saved a position since `load`. A
   * ConfigMap that was deleted and created again has no valid position, so this pod may write its own there.
   */
  async #reread(pod: string): Promise<Live<ConfigMap>> {
    const live = await this.#get();
    const writer = reportIn(live)?.pod;
    const isAsLoaded = JSON.stringify(live.data) === JSON.stringify(this.#loaded);
    if (positionIn(live) && writer !== pod && !isAsLoaded)
      throw new TakenOver(`the pod ${writer} has taken over the source's position`);
    this.#live = live;
    return live;
  }

  async #get(): Promise<Live<ConfigMap>> {
    const live = await this.#request({ method: 'GET' });
    if (this.#owner && controllerOf(live)?.uid !== this.#owner)
      throw new OtherOwner('the ConfigMap belongs to another MysqlSource of the same name');
    return live;
  }

  async #request(request: Omit<Parameters<Send>[0], 'path'>): Promise<Live<ConfigMap>> {
    const live = await this.#send({ ...request, path: this.#path }, AbortSignal.timeout(REQUEST_TIMEOUT_MS));
    this.#answeredAt = performance.now();
    return live as Live<ConfigMap>;
  }
}
