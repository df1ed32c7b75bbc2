/** Parses the query, headers and body of a request to the fake API server. */
import type { IncomingHttpHeaders } from 'node:http';
import { parse as parseYaml } from 'yaml';
import { messageOf } from '../../../../util/error-message.ts';
import type { PatchType, WriteOptions } from './api-verbs.ts';
import type { DeleteOptions } from './deletion.ts';
import { isObject, type Json, type JsonObject, textAt } from './json-helpers.ts';
import type { Kind } from './kinds.ts';
import { fromProtobuf, PROTOBUF } from './protobuf.ts';
import { fieldSelector, labelSelector, type Selector } from './selectors.ts';
import { invalid, StatusError } from './status-error.ts';

const PATCH_MEDIA_TYPES: Readonly<Record<string, PatchType>> = {
  'application/apply-patch+yaml': 'apply',
  'application/json-patch+json': 'json',
  'application/merge-patch+json': 'merge',
  'application/strategic-merge-patch+json': 'strategic',
};

/** The media types in which a client may send a complete object, as opposed to a patch. */
const OBJECT_MEDIA_TYPES = ['application/json', 'application/yaml', PROTOBUF];

export class ParsedRequest {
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

  /**
   * The patch type that the Content-Type header names. Throws UnsupportedMediaType if the kind does not
   * accept it.
   */
  get patchType(): PatchType {
    const media = this.#media;
    const type = PATCH_MEDIA_TYPES[media];
    // As on a real API server, custom resources do not support strategic merge patches.
    const accepted = Object.keys(PATCH_MEDIA_TYPES).filter(
      (one) => !this.#kind.schema || PATCH_MEDIA_TYPES[one] !== 'strategic',
    );
    if (type && accepted.includes(media)) return type;
    throw unknownFormat(accepted);
  }

  /**
   * The request's label and field selectors as one predicate, or undefined if it has neither. Throws
   * BadRequest if one is invalid.
   */
  get selector(): Selector | undefined {
    const labels = this.query.get('labelSelector');
    const fields = this.query.get('fieldSelector');
    if (!labels && !fields) return undefined;
    const byLabel = labelSelector(labels ?? undefined);
    const byField = fieldSelector(this.#kind, fields ?? undefined);
    return (object) => byLabel(object) && byField(object);
  }

  /**
   * The request body, parsed from JSON, protobuf or YAML, which an apply may send. Throws BadRequest if it is
   * malformed.
   */
  get body(): Json {
    if (this.#media === PROTOBUF) return fromProtobuf(this.#body);
    const text = this.#body.toString();
    try {
      return /^\s*[{[]/.test(text) ? JSON.parse(text) : parseYaml(text);
    } catch (error) {
      throw new StatusError('BadRequest', `error decoding the body: ${messageOf(error)}`);
    }
  }

  /** The request body as a complete object. Throws UnsupportedMediaType or BadRequest if it is not one. */
  get object(): JsonObject {
    const media = this.#media;
    if (media && !OBJECT_MEDIA_TYPES.includes(media)) throw unknownFormat(OBJECT_MEDIA_TYPES);
    const { body } = this;
    if (!isObject(body)) throw new StatusError('BadRequest', 'the body of the request must be an object');
    return body;
  }

  /**
   * Parses the options of a write. `warn` is called for each unknown field, unless fieldValidation is Strict
   * or Ignore.
   */
  writeOptions(warn: (text: string) => void): WriteOptions {
    const validation = this.query.get('fieldValidation');
    // As on a real API server, an apply must name its field manager, while other writes default to the
    // client's User-Agent.
    const agent =
      PATCH_MEDIA_TYPES[this.#media] === 'apply' ? undefined : this.#headers['user-agent']?.split('/')[0];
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

  /**
   * Parses the options of a deletion. kubectl sends them in the body, and other clients may use the query.
   */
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
