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

/** A CloudEvent in HTTP binary content mode: its attributes are headers, and its data is the body. */
export interface OutgoingEvent {
  readonly id: string;
  /**
   * The value from which the event's skip id is derived, so it must not change when the event is sent again.
   * It equals `id`, except for a backfill's events, which get new ids each time their rows are read.
   */
  readonly identity: string;
  /** The HTTP headers as a flat list: name, value, name, value. */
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

/**
 * Percent-encodes text for an HTTP header, as the CloudEvents HTTP binding requires for spaces, quotes,
 * percent signs and everything outside printable ASCII.
 */
export const headerText = (text: string): string =>
  text.toWellFormed().replace(/[^!#$&-~]+/gu, (characters) => encodeURIComponent(characters));

/** Returns `DATABASE.TABLE`, or only the database for a change of all its tables. */
export const subjectOf = ({ database, table }: Names): string =>
  headerText(table === undefined ? database : `${database}.${table}`);

/**
 * Returns the subject, time and `source` field for a table's events. `cause` is the transaction that changed
 * the rows, or a backfill's id and the time at which it read them, in microseconds since the epoch.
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
 * Returns the prefix of the ids of a transaction's events about one table. The caller appends the event's
 * number. Every member logs the rows of one table in the same order, so the id is the same on each. The
 * prefix has the timeline, an id that changes with each restore, because a restored Mysql reuses GTIDs.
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
    // The partition key has only a checksum of the primary key, because a primary key can be long, and
    // because proxies log headers.
    const partition = this.#partitionsByRow && encoder.sendsKey ? `/${crc32(key ?? '').toString(16)}` : '';
    return this.#build(id, kind, origin, encoder.fieldsOf(before, after, key), partition);
  }

  ofDdl(id: string, origin: Origin, ddl: DdlEntry): OutgoingEvent {
    const fields = { verb: ddl.verb, ddl: ddl.text ?? null, databaseName: ddl.defaultDatabase };
    return this.#build(id, kindOfDdl(ddl), origin, JSON.stringify(fields).slice(1, -1), '');
  }

  /**
   * Builds an event. Its body is concatenated as text, because the values are JSON text already, and parsing
   * them could round numbers.
   */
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

  /**
   * Returns the headers that all events of one kind and subject share. They are cached, because the
   * CloudEvents SDK takes longer to build them than the source takes to decode a row.
   */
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
