/** Builds the CloudEvents of committed changes. docs/reference/source-events.md describes them. */
import { CloudEvent } from 'cloudevents';
import { eventSourceOf, SOURCE_EVENT_TYPES, type SourceSettings } from '../api/source.ts';
import { TYPE_AT } from '../mysql/binlog/event-format.ts';
import type { Transaction } from '../mysql/binlog/gtid-event.ts';
import { PARTIAL_UPDATE, ROW_KINDS, rowsIn, type TableMap } from '../mysql/binlog/row-images.ts';
import { hides } from './log/column-mask.ts';
import type { CommittedChange } from './log/committed-changes.ts';
import type { ColumnRules } from './log/hidden-columns.ts';
import type { DdlEntry, RowsEntry } from './log/statement-entries.ts';
import { MAX_ROW_BYTES } from './log/transaction-reader.ts';
import { gtidOf } from './position.ts';
import { ColumnsExposed } from './stop.ts';
import { RowEncoder } from './values/row-encoder.ts';
import type { Charsets } from './values/text.ts';

/** An event whose values have not been decoded yet, so that one that was delivered before costs little. */
export interface PendingEvent {
  readonly kind: keyof typeof SOURCE_EVENT_TYPES;
  /** Resolves with the fields of the data as JSON text. Rejects if a value cannot be decoded. */
  readonly fields: () => Promise<string>;
}

/** Debezium's codes of the operations. */
const OPERATIONS = { insert: 'c', update: 'u', delete: 'd', truncate: 't', ddl: 'ddl' } as const;

/** A header holds only printable ASCII, so the HTTP binding of CloudEvents encodes the rest with percents. */
export const headerText = (text: string): string =>
  text.toWellFormed().replace(/[^!#$&-~]+/gu, (characters) => encodeURIComponent(characters));

const namesOf = (change: CommittedChange): { database: string; table: string | undefined } =>
  change.is === 'rows' ? change.map : change;

/** Returns `DATABASE.TABLE`, or only the database for a change of all its tables. */
export function subjectOf(change: CommittedChange): string {
  const { database, table } = namesOf(change);
  return headerText(table === undefined ? database : `${database}.${table}`);
}

/**
 * Returns an event's id. Every member logs the rows of one table in the same order, so the id is the same on
 * each. The timeline is part of it, because a restored Mysql uses GTIDs again.
 */
export const eventId = (
  timeline: string,
  transaction: Transaction,
  subject: string,
  number: number,
): string => `${timeline}/${gtidOf(transaction)}/${subject}/${number}`;

export class EventBuilder {
  readonly #source: string;
  readonly #extensions: Readonly<Record<string, string>>;
  readonly #charsets: Charsets;
  readonly #encoders = new WeakMap<TableMap, { rules: ColumnRules; encoder: RowEncoder }>();

  constructor(settings: SourceSettings, charsets: Charsets) {
    this.#source = eventSourceOf(settings);
    this.#extensions = Object.fromEntries(
      Object.entries(settings.extensions).map(([name, value]) => [name, headerText(value)]),
    );
    this.#charsets = charsets;
  }

  /** Yields a change's events in order. Throws if its rows cannot be told apart. */
  eventsOf(change: CommittedChange, rules: ColumnRules): Iterable<PendingEvent> {
    return change.is === 'rows' ? this.#rowEvents(change, rules) : [ddlEvent(change)];
  }

  *#rowEvents({ map, event, isTooLarge }: RowsEntry, rules: ColumnRules): Generator<PendingEvent> {
    const type = event.readUInt8(TYPE_AT);
    const kind = ROW_KINDS[type] ?? 'update';
    if (isTooLarge)
      yield { kind, fields: () => Promise.reject(new Error(`it takes over ${MAX_ROW_BYTES / 2 ** 20} MiB`)) };
    for (const row of isTooLarge ? [] : rowsIn(event, map))
      yield {
        kind,
        fields: async () => {
          const encoder = this.#encoderOf(map, rules);
          if (type === PARTIAL_UPDATE && encoder.jsonPlaces.some((place) => row.after?.[place]))
            throw new Error('it has only a part of a JSON value, because of binlog_row_value_options');
          return encoder.fieldsOf(row);
        },
      };
  }

  #encoderOf(map: TableMap, rules: ColumnRules): RowEncoder {
    const known = this.#encoders.get(map);
    if (known?.rules === rules) return known.encoder;
    const mask = rules.maskOf(map);
    const encoder = new RowEncoder(map, (column) => hides(mask, column), this.#charsets);
    const exposed = rules.exposedAmong(map, encoder.names);
    if (exposed.length > 0) throw new ColumnsExposed(map, exposed);
    this.#encoders.set(map, { rules, encoder });
    return encoder;
  }

  async build(
    id: string,
    transaction: Transaction,
    change: CommittedChange,
    { kind, fields }: PendingEvent,
  ): Promise<CloudEvent<string>> {
    const { database: db, table = null } = namesOf(change);
    const { committedAt } = transaction;
    const committedMs = Math.floor(committedAt / 1_000);
    const origin = { db, table, gtid: gtidOf(transaction), ts_ms: committedMs, ts_us: committedAt };
    // The SDK's validation is left to the tests, because it would take longer than the decoding.
    return new CloudEvent(
      {
        ...this.#extensions,
        id,
        source: this.#source,
        type: SOURCE_EVENT_TYPES[kind],
        subject: subjectOf(change),
        time: new Date(committedMs).toISOString(),
        datacontenttype: 'application/json',
        data: `{${await fields()},"op":"${OPERATIONS[kind]}","source":${JSON.stringify(origin)},"ts_ms":${Date.now()}}`,
      },
      false,
    );
  }
}

const ddlEvent = ({ verb, text, defaultDatabase }: DdlEntry): PendingEvent => ({
  kind: verb === 'TRUNCATE TABLE' ? 'truncate' : 'ddl',
  fields: async () => JSON.stringify({ verb, ddl: text ?? null, databaseName: defaultDatabase }).slice(1, -1),
});
