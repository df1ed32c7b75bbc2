/** Reads from query, headers and body what a client asks for. */
import type { IncomingHttpHeaders } from 'node:http';
import { parse as parseYaml } from 'yaml';
import { messageOf } from '../../../../util/message-of.ts';
import type { PatchType, WriteOptions } from './api.ts';
import type { DeleteOptions } from './deletion.ts';
import { isObject, type Json, type JsonObject, textAt } from './json.ts';
import type { Kind } from './kinds.ts';
import { fromProtobuf, PROTOBUF } from './protobuf.ts';
import { fieldSelector, labelSelector, type Selector } from './selectors.ts';
import { invalid, StatusError } from './status-error.ts';

const MEDIA: Readonly<Record<string, PatchType>> = {
  'application/apply-patch+yaml': 'apply',
  'application/json-patch+json': 'json',
  'application/merge-patch+json': 'merge',
  'application/strategic-merge-patch+json': 'strategic',
};

/** Formats of whole objects. */
const WHOLE = ['application/json', 'application/yaml', PROTOBUF];

export class Inquiry {
  readonly query: URLSearchParams;
  readonly #kind: Kind;
  readonly #headers: IncomingHttpHeaders;
  readonly #body: Buffer;

  constructor(kind: Kind, query: URLSearchParams, headers: IncomingHttpHeaders, body: Buffer) {
    this.#kind = kind;
    this.query = query;
    this.#headers = headers;
    this.#body = body;
  }

  get wantsTable(): boolean {
    return (this.#headers.accept ?? '').includes('as=Table');
  }

  /** Throws UnsupportedMediaType. */
  get patchType(): PatchType {
    const media = this.#media;
    const type = MEDIA[media];
    // as on a real server, custom resources have no strategic merge patch
    const accepted = Object.keys(MEDIA).filter((one) => !this.#kind.schema || MEDIA[one] !== 'strategic');
    if (type && accepted.includes(media)) return type;
    throw unknownFormat(accepted);
  }

  /** Undefined: the client asks for all objects. Throws BadRequest. */
  get selector(): Selector | undefined {
    const labels = this.query.get('labelSelector');
    const fields = this.query.get('fieldSelector');
    if (!labels && !fields) return undefined;
    const byLabel = labelSelector(labels ?? undefined);
    const byField = fieldSelector(this.#kind, fields ?? undefined);
    return (object) => byLabel(object) && byField(object);
  }

  /** Parsed from JSON, from YAML, which an apply may send, or from protobuf. Throws BadRequest. */
  get body(): Json {
    if (this.#media === PROTOBUF) return fromProtobuf(this.#body);
    const text = this.#body.toString();
    try {
      return /^\s*[{[]/.test(text) ? JSON.parse(text) : parseYaml(text);
    } catch (error) {
      throw new StatusError('BadRequest', `error decoding the body: ${messageOf(error)}`);
    }
  }

  /** Throws UnsupportedMediaType or BadRequest. */
  get object(): JsonObject {
    const media = this.#media;
    if (media && !WHOLE.includes(media)) throw unknownFormat(WHOLE);
    const { body } = this;
    if (!isObject(body)) throw new StatusError('BadRequest', 'the body of the request must be an object');
    return body;
  }

  /** `warn` is called for each dropped field, unless the client wants an error for it or ignores it. */
  writeOptions(warn: (text: string) => void): WriteOptions {
    const validation = this.query.get('fieldValidation');
    // as on a real server: an apply must name its manager; for other writes the name of the client is the default
    const agent = MEDIA[this.#media] === 'apply' ? undefined : this.#headers['user-agent']?.split('/')[0];
    const manager = this.query.get('fieldManager') ?? agent;
    return {
      ...(manager ? { manager } : {}),
      dryRun: this.#dryRun('PatchOptions', this.query.getAll('dryRun')),
      onDropped: (fields) => {
        const list = fields.map((field) => `unknown field "${field}"`);
        if (validation === 'Strict') {
          const { kind, version } = this.#kind;
          const why = `strict decoding error: ${list.join(', ')}`;
          const what = `${kind} in version "${version}" cannot be handled as a ${kind}`;
          throw new StatusError('BadRequest', `${what}: ${why}`);
        }
        if (validation !== 'Ignore') list.forEach(warn);
      },
    };
  }

  /** kubectl sends them in the body; other clients may use the query. */
  deleteOptions(): DeleteOptions {
    const body = this.#body.length === 0 ? {} : this.object;
    const grace = body.gracePeriodSeconds ?? this.query.get('gracePeriodSeconds');
    const propagation = textAt(body, 'propagationPolicy') ?? this.query.get('propagationPolicy');
    const uid = textAt(body, 'preconditions', 'uid');
    const resourceVersion = textAt(body, 'preconditions', 'resourceVersion');
    const dryRun = Array.isArray(body.dryRun) ? body.dryRun.map(String) : this.query.getAll('dryRun');
    return {
      ...(uid ? { uid } : {}),
      ...(resourceVersion ? { resourceVersion } : {}),
      ...(propagation === 'Orphan' || propagation === 'Foreground' || propagation === 'Background'
        ? { propagation }
        : {}),
      ...(grace === undefined || grace === null ? {} : { gracePeriodSeconds: Number(grace) }),
      dryRun: this.#dryRun('DeleteOptions', dryRun),
    };
  }

  get #media(): string {
    return (this.#headers['content-type'] ?? '').split(';')[0]?.trim() ?? '';
  }

  #dryRun(options: string, asked: readonly string[]): boolean {
    const wrong = asked.find((one) => one !== 'All' && one !== '');
    if (wrong === undefined) return asked.includes('All');
    const message = `Unsupported value: ${JSON.stringify(wrong)}: supported values: "All"`;
    throw invalid(options, 'meta.k8s.io', '', [
      { field: 'dryRun', reason: 'FieldValueNotSupported', message },
    ]);
  }
}

const unknownFormat = (accepted: readonly string[]): StatusError =>
  new StatusError(
    'UnsupportedMediaType',
    `the body of the request was in an unknown format - accepted media types include: ${accepted.join(', ')}`,
  );
