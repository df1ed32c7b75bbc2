/**
 * Defines the values that the agent publishes about tables: digests of their definitions, tables that Group
 * Replication does not support, and rejected writes.
 */
import { type Codec, wholeNumber } from './agent-value-codecs.ts';
import { fromHex, toHex } from './hex.ts';

export interface Tables {
  readonly count: number;
  /** A digest of the tables' definitions. */
  readonly digest: string;
}

export interface Definitions extends Tables {
  /** The table count and digest of each database. Undefined if there are too many databases to list. */
  readonly databases: readonly (Tables & { readonly name: string })[] | undefined;
}

export const definitions: Codec<Definitions> = {
  write({ count, digest, databases = [] }) {
    const list = databases.map((one) => `${toHex(one.name)}:${one.count}:${one.digest}`).join(',');
    return `${count} ${list || '-'} ${digest}`;
  },
  read(text) {
    const [, count, list = '', digest] = /^(\d+) (\S+) (\w+)$/.exec(text) ?? [];
    if (digest === undefined) return undefined;
    const databases = Array.from(list.matchAll(/(\w+):(\d+):(\w+)/g), ([, name = '', tables, own = '']) => ({
      name: fromHex(name),
      count: Number(tables),
      digest: own,
    }));
    return {
      count: Number(count),
      digest,
      databases: databases.length > 0 || count === '0' ? databases : undefined,
    };
  },
};

/**
 * Digests of a member's table definitions, with the point in its history at which they were taken. The
 * digests include all DDL in the GTID set `covers`, and no logged DDL outside the set `within`. Both sets are
 * text without white space.
 */
export interface DatedDefinitions extends Definitions {
  /**
   * The lower bound: the digest of the table definitions includes every DDL statement in this GTID set. The
   * agent extends the set for as long as no DDL runs.
   */
  readonly covers: string;
  /**
   * The upper bound: the digest of the table definitions includes no logged DDL statement outside this GTID
   * set.
   */
  readonly within: string;
}

const GTIDS = '((?:[0-9a-f-]{36}:[\\w:,-]+)?)';
const DATED = new RegExp(`^${GTIDS} ${GTIDS} (.+)\\.$`);

/**
 * The published format of DatedDefinitions. It ends with a full stop, so that a truncated text does not
 * parse.
 */
export const datedDefinitions: Codec<DatedDefinitions> = {
  write: (value) => `${value.covers} ${value.within} ${definitions.write(value)}.`,
  read(text) {
    const [, covers = '', within = '', rest = ''] = DATED.exec(text) ?? [];
    const found = definitions.read(rest);
    return found && { ...found, covers, within };
  },
};

/** A table to which Group Replication rejects writes, because it has no primary key or is not InnoDB. */
export interface FaultyTable {
  readonly fault: 'key' | 'engine';
  /**
   * The table's database. It is absent for a table found in the error log, which does not name the database.
   */
  readonly database?: string;
  readonly name: string;
}

const writeTable = ({ fault, database, name }: FaultyTable): string =>
  `${fault}:${database === undefined ? '' : `${toHex(database)}.`}${toHex(name)}`;

/**
 * Parses all `FAULT:[DATABASE.]TABLE` entries in a text, with any separator between them. The names are in
 * hex.
 */
export const faultyTablesIn = (list: string): FaultyTable[] =>
  Array.from(
    list.matchAll(/(key|engine):(?:([0-9A-F]+)\.)?([0-9A-F]+)/gi),
    ([, fault, database, name = '']) => ({
      fault: fault === 'key' ? 'key' : 'engine',
      ...(database && { database: fromHex(database) }),
      name: fromHex(name),
    }),
  );

export interface IncompatibleTablesValue {
  readonly count: number;
  /** The first few of the `count` incompatible tables. */
  readonly tables: readonly FaultyTable[];
}

export const incompatible: Codec<IncompatibleTablesValue> = {
  write: ({ count, tables }) => `${count} ${tables.map(writeTable).join(',')}`.trimEnd(),
  read(text) {
    const [, count, list = ''] = /^(\d+)(?: (\S*))?$/.exec(text) ?? [];
    return count === undefined ? undefined : { count: Number(count), tables: faultyTablesIn(list) };
  },
};

/** Why Group Replication has rejected writes. */
export interface RejectedWritesValue {
  /** The tables on which writes have failed with error 3098, for lack of a primary key or of InnoDB. */
  readonly tables: readonly FaultyTable[];
  /**
   * Set if transactions have failed as too large (error 3100). It holds the size of the largest one, rounded
   * up, and the limit in bytes.
   */
  readonly size: { readonly megabytes: number; readonly limit: number } | undefined;
}

export const rejected: Codec<RejectedWritesValue> = {
  write: ({ size, tables }) => [size?.megabytes ?? 0, size?.limit ?? 0, ...tables.map(writeTable)].join(' '),
  read(text) {
    const [, megabytes, limit, list] = /^(\d+) (\d+)(.*)$/.exec(text) ?? [];
    if (list === undefined) return undefined;
    return {
      tables: faultyTablesIn(list),
      size: megabytes === '0' ? undefined : { megabytes: Number(megabytes), limit: Number(limit) },
    };
  },
};

export const ddlCount: Codec<number> = wholeNumber;
