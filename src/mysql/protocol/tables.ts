/** What the agent publishes about the tables of its server. */
import { type Codec, wholeNumber } from './codec.ts';
import { fromHex, toHex } from './hex.ts';

export interface Tables {
  readonly count: number;
  /** Of their definitions. */
  readonly digest: string;
}

export interface Definitions extends Tables {
  /** Undefined when there are too many to list. */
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

/** The GTID sets are text without white space. */
export interface DatedDefinitions extends Definitions {
  /** The digest reflects all DDL among these transactions. The set grows for as long as no DDL runs. */
  readonly covers: string;
  /** It reflects no logged DDL outside these. */
  readonly within: string;
}

const GTIDS = '((?:[0-9a-f-]{36}:[\\w:,-]+)?)';
const DATED = new RegExp(`^${GTIDS} ${GTIDS} (.+)\\.$`);

/** The full stop shows that nothing was cut off. */
export const datedDefinitions: Codec<DatedDefinitions> = {
  write: (value) => `${value.covers} ${value.within} ${definitions.write(value)}.`,
  read(text) {
    const [, covers = '', within = '', rest = ''] = DATED.exec(text) ?? [];
    const found = definitions.read(rest);
    return found && { ...found, covers, within };
  },
};

/** A table that takes no writes in a group: it has no primary key, or is not InnoDB. */
export interface FaultyTable {
  readonly fault: 'key' | 'engine';
  /** The error log does not name it. */
  readonly database?: string;
  readonly name: string;
}

const writeTable = ({ fault, database, name }: FaultyTable): string =>
  `${fault}:${database === undefined ? '' : `${toHex(database)}.`}${toHex(name)}`;

/** Whatever separates them. */
export const faultyTablesIn = (list: string): FaultyTable[] =>
  Array.from(
    list.matchAll(/(key|engine):(?:([0-9A-F]+)\.)?([0-9A-F]+)/gi),
    ([, fault, database, name = '']) => ({
      fault: fault === 'key' ? 'key' : 'engine',
      ...(database && { database: fromHex(database) }),
      name: fromHex(name),
    }),
  );

export interface Incompatible {
  readonly count: number;
  /** The first few. */
  readonly tables: readonly FaultyTable[];
}

export const incompatible: Codec<Incompatible> = {
  write: ({ count, tables }) => `${count} ${tables.map(writeTable).join(',')}`.trimEnd(),
  read(text) {
    const [, count, list = ''] = /^(\d+)(?: (\S*))?$/.exec(text) ?? [];
    return count === undefined ? undefined : { count: Number(count), tables: faultyTablesIn(list) };
  },
};

/** Why Group Replication has rejected writes. */
export interface Rejected {
  /** Error 3098. */
  readonly tables: readonly FaultyTable[];
  /** Error 3100: the largest transaction, rounded up, and the limit in bytes. */
  readonly size: { readonly megabytes: number; readonly limit: number } | undefined;
}

export const rejected: Codec<Rejected> = {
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
