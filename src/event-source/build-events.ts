/**
 * Builds CloudEvents in the form in which they are posted. docs/reference/source-events.md describes them.
 */
import { crc32 } from 'node:zlib';
import { CloudEvent, HTTP } from 'cloudevents';
import { eventSourceOf, SOURCE_EVENT_TYPES, type SourceSettings } from '../api/source.ts';
import type { Transaction } from '../mysql/binlog/gtid-event.ts';
import type { DdlEntry } from './log/statement-entries.ts';
import { gtidOf } from './position.ts';
import type { DecodedRow } from './values/row-encoder.ts';

export type EventKind = keyof typeof SOURCE_EVENT_TYPES;

/** A CloudEvent in the binary mode of HTTP. */
export interface OutgoingEvent {
  readonly id: string;
  /** What a skip refers to. It is the id, unless the event gets another one when it is sent again. */
  readonly identity: string;
  /** The names and the values of the headers, in turn. */
  readonly headers: readonly string[];
  readonly body: string;
}

/** What the events of one table have in common within a transaction, or within a range of a backfill. */
export interface Origin {
  readonly subject: string;
  readonly time: string;
  /** The field `source` of the data, as JSON text. */
  readonly json: string;
}

interface Names {
  readonly database: string;
  readonly table: string | undefined;
}

/** Debezium's codes of the operations. */
const OPERATIONS = { insert: 'c', update: 'u', delete: 'd', read: 'r', truncate: 't', ddl: 'ddl' } as const;
const MAX_CACHED_HEADERS = 1_000;

/** A header holds only printable ASCII, so the HTTP binding of CloudEvents encodes the rest with percents. */
export const headerText = (text: string): string =>
  text.toWellFormed().replace(/[^!#$&-~]+/gu, (characters) => encodeURIComponent(characters));

/** Returns `DATABASE.TABLE`, or only the database for a change of all its tables. */
export const subjectOf = ({ database, table }: Names): string =>
  headerText(table === undefined ? database : `${database}.${table}`);

/**
 * `cause` is the transaction of a change, or the id of a backfill and the time at which it has read the row.
 */
export function originOf(
  names: Names,
  cause: Transaction | { readonly backfill: string; readonly readAt: number },
): Origin {
  const [micros, own] =
    'backfill' in cause
      ? [cause.readAt, { gtid: null, backfill: cause.backfill }]
      : [cause.committedAt, { gtid: gtidOf(cause) }];
  const ms = Math.floor(micros / 1_000);
  const source = { db: names.database, table: names.table ?? null, ...own, ts_ms: ms, ts_us: micros };
  return { subject: subjectOf(names), time: new Date(ms).toISOString(), json: JSON.stringify(source) };
}

/**
 * Returns a change's id without its number. Every member logs the rows of one table in the same order, so the
 * id is the same on each. The timeline is part of it, because a restored Mysql uses GTIDs again.
 */
export const idPrefixOf = (timeline: string, transaction: Transaction, subject: string): string =>
  `${timeline}/${gtidOf(transaction)}/${subject}/`;

export const kindOfDdl = ({ verb }: DdlEntry): 'truncate' | 'ddl' =>
  verb === 'TRUNCATE TABLE' ? 'truncate' : 'ddl';

export class EventBuilder {
  readonly #source: string;
  readonly #extensions: Readonly<Record<string, string>>;
  readonly #partitionsByRow: boolean;
  /** The headers that are the same for all events of one kind and subject. */
  readonly #headers = new Map<string, readonly string[]>();

  constructor(settings: SourceSettings) {
    this.#source = eventSourceOf(settings);
    this.#extensions = Object.fromEntries(
      Object.entries(settings.extensions).map(([name, value]) => [name, headerText(value)]),
    );
    this.#partitionsByRow = settings.orderBy === 'Row';
  }

  ofRow(
    id: string,
    kind: EventKind,
    origin: Origin,
    { encoder, before, after, key }: DecodedRow,
  ): OutgoingEvent {
    // The header has only a checksum of the key, because a key can be long and proxies log headers.
    const partition = this.#partitionsByRow && encoder.sendsKey ? `/${crc32(key ?? '').toString(16)}` : '';
    return this.#build(id, kind, origin, encoder.fieldsOf(before, after, key), partition);
  }

  ofDdl(id: string, origin: Origin, ddl: DdlEntry): OutgoingEvent {
    const fields = { verb: ddl.verb, ddl: ddl.text ?? null, databaseName: ddl.defaultDatabase };
    return this.#build(id, kindOfDdl(ddl), origin, JSON.stringify(fields).slice(1, -1), '');
  }

  /** The data is joined as text, because its values already are JSON and parsing could round them. */
  #build(
    id: string,
    kind: EventKind,
    { subject, time, json }: Origin,
    fields: string,
    partition: string,
  ): OutgoingEvent {
    const headers = ['ce-id', id, 'ce-time', time, ...this.#commonHeaders(kind, subject)];
    if (!('partitionkey' in this.#extensions)) headers.push('ce-partitionkey', subject + partition);
    const body = `{${fields},"op":"${OPERATIONS[kind]}","source":${json},"ts_ms":${Date.now()}}`;
    return { id, identity: id, headers, body };
  }

  /** The SDK builds these only once, because it takes longer than decoding a row. */
  #commonHeaders(kind: EventKind, subject: string): readonly string[] {
    const known = this.#headers.get(`${kind} ${subject}`);
    if (known) return known;
    const attributes = { source: this.#source, type: SOURCE_EVENT_TYPES[kind], subject };
    const event = new CloudEvent(
      { ...this.#extensions, ...attributes, datacontenttype: 'application/json' },
      false,
    );
    const { 'ce-id': _, 'ce-time': __, ...common } = HTTP.binary(event).headers;
    const headers = Object.entries(common).flatMap(([name, value]) => [name, `${value}`]);
    if (this.#headers.size >= MAX_CACHED_HEADERS) this.#headers.clear();
    this.#headers.set(`${kind} ${subject}`, headers);
    return headers;
  }
}
