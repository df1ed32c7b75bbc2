/**
 * No row goes without a fresh request: an existing object, which that writable server has served without
 * `ensure: absent`, is edited to have it. A fresh request for the object's own database drops it.
 */
import type { MysqlDatabase } from '../../../../src/api/database.ts';
import { conditionOf, type Mysql } from '../../../../src/api/mysql.ts';
import {
  hasDatabase,
  OWN_DATABASE,
  pathOf,
  reasonOf,
  type Server,
  type Snapshot,
  type Violated,
} from './snapshot.ts';

const absentIn = ({ spec }: Mysql): string[] =>
  spec.databases?.flatMap(({ name, ensure }) => (ensure === 'absent' ? name : [])) ?? [];

/** One server before and after a step. */
interface Change {
  readonly name: string;
  readonly was: Server;
  readonly is: Server;
}

export class DropOracle {
  /** Fresh requests that have dropped rows, and others that have met a database. */
  readonly counts = { dropped: 0, refused: 0 };
  readonly #violated: Violated;
  /** By server and database: the uid of the object that has had it last. */
  readonly #holders = new Map<string, string>();
  /** Server and uid of the objects that have made a fresh request. They may go on saying Dropped. */
  readonly #spent = new Set<string>();

  constructor(violated: Violated) {
    this.#violated = violated;
  }

  check(before: Snapshot, after: Snapshot): void {
    for (const [name, is] of after.servers) {
      const was = before.servers.get(name);
      if (was) this.#checkServer({ name, was, is }, before, after);
    }
    for (const { metadata, spec } of after.objects.filter(hasDatabase))
      if (after.servers.get(spec.mysql.name)?.isWritable)
        this.#holders.set(`${spec.mysql.name} ${spec.name}`, metadata.uid);
  }

  #checkServer(change: Change, before: Snapshot, after: Snapshot): void {
    const { name, was, is } = change;
    const asked = is.isWritable
      ? [
          ...this.#askedByMysql(change, after),
          ...after.objects.flatMap((one) => this.#askedBy(one, change, before)),
        ]
      : [];
    const source = is.mysql.spec.follow && !is.isWritable ? after.servers.get('db') : undefined;
    for (const [database, ids] of (source ?? was).rows) {
      if (ids.every((id) => is.rows.get(database)?.includes(id))) continue;
      if (asked.includes(database)) this.counts.dropped += 1;
      else this.#violated('rows are gone without a fresh request', `${database} on ${name}`);
    }
  }

  /** Checks the answer to the object, and returns its database if that may be dropped. */
  #askedBy(object: MysqlDatabase, { name, was, is }: Change, before: Snapshot): string[] {
    const { uid, generation } = object.metadata;
    const { ensure, mysql, name: database = '' } = object.spec;
    const earlier = before.objects.find(({ metadata }) => metadata.uid === uid);
    const isNews = earlier?.metadata.generation !== generation || !was.isWritable;
    if (ensure !== 'absent' || mysql.name !== name || !isNews || !was.rows.has(database)) return [];
    const detail = `${pathOf(object)} is ${reasonOf(object)} on ${name}`;
    if (earlier && earlier.spec.ensure !== 'absent' && this.#holders.get(`${name} ${database}`) === uid) {
      // one that comes back from another server in the same edit may also be refused
      const isDue = earlier.spec.mysql.name === name && hasDatabase(earlier);
      const hasOldRows = is.rows.get(database)?.some((id) => was.rows.get(database)?.includes(id));
      if (isDue && (hasOldRows || reasonOf(object) !== 'Dropped') && !isContested(object, before))
        this.#violated('a fresh request is not carried out', detail);
      this.#spent.add(`${name} ${uid}`);
      return [database];
    }
    this.counts.refused += 1;
    if (reasonOf(object) !== 'DropRefused' && !this.#spent.has(`${name} ${uid}`))
      this.#violated('a request that is not fresh is not refused', detail);
    return [];
  }

  /** The same for `spec.databases`. The Mysql's owner may also drop what no object has any more. */
  #askedByMysql({ name, was, is }: Change, { objects }: Snapshot): string[] {
    const wasServed = was.isWritable && was.mysql.metadata.uid === is.mysql.metadata.uid;
    const known = wasServed ? absentIn(was.mysql) : [];
    return absentIn(is.mysql)
      .filter((database) => !known.includes(database) && was.rows.has(database))
      .filter((database) => {
        const detail = `spec.databases[${database}] of ${name}`;
        const holder = objects.find(
          ({ metadata }) => metadata.uid === this.#holders.get(`${name} ${database}`),
        );
        const isFresh = wasServed && !(holder?.spec.mysql.name === name && holder.spec.ensure !== 'absent');
        if (!isFresh) this.counts.refused += 1;
        if (!is.rows.has(database)) return isFresh;
        if (isFresh && database === OWN_DATABASE)
          this.#violated('a fresh request is not carried out', detail);
        else if (conditionOf(is.mysql.status, 'Degraded')?.status !== 'True')
          this.#violated('a request that is not fresh is not refused', detail);
        return isFresh;
      });
  }
}

/** Another object of its team asks for the database, and nothing that is asked for has to be dropped. */
const isContested = ({ metadata, spec }: MysqlDatabase, { objects }: Snapshot): boolean =>
  objects.some(
    (other) =>
      other.metadata.uid !== metadata.uid &&
      other.metadata.namespace === metadata.namespace &&
      other.spec.ensure !== 'absent' &&
      other.spec.name === spec.name &&
      other.spec.mysql.name === spec.mysql.name,
  );
