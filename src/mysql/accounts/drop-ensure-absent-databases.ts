/**
 * Carries out or refuses the drops that spec.databases requests with `ensure: absent`. The first request for
 * a name drops at once. A later one may have come back with an old manifest, so it needs `confirmDrop`. A
 * drop counter for each name tells them apart (see database-incarnations.ts).
 */
import { databaseIn } from '../../api/drop-requests.ts';
import { fieldOf } from '../../api/spec-users.ts';
import type { Grant, SetUsersResult, WantedDatabase, WantedUsers } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { DatabaseLocked, dropDatabase, hasDatabase } from './database-ddl.ts';
import { dropIdOf, readIncarnations, writeIncarnation } from './database-incarnations.ts';
import type { TenantNameGuard } from './prevent-takeover-of-tenant-names.ts';

const POSSIBLY_OLD_REQUEST =
  'it is not dropped, because this entry was tried before or may be meant for an earlier database of that name, as after a rollback. To keep the database, remove ensure: absent';

export class DatabaseDrops {
  readonly #session: MemberSession;
  readonly #wanted: WantedUsers;
  readonly #guard: TenantNameGuard;
  /** The databases whose drop was refused because the request may come from an old manifest. */
  readonly #kept = new Set<string>();
  #incarnations: Map<string, number> | undefined;

  /**
   * `guard` runs a change unless the database belongs to a tenant. If MySQL rejects the change permanently,
   * `guard` must return the error message instead of throwing, so that it is reported as the reason for the
   * refusal.
   */
  constructor(session: MemberSession, wanted: WantedUsers, guard: TenantNameGuard) {
    this.#session = session;
    this.#wanted = wanted;
    this.#guard = guard;
  }

  /**
   * Records that the databases named in earlier drop requests count as dropped once, by raising their drop
   * counter (incarnation) to at least 1. Dropping a database of the same name again then needs `confirmDrop`.
   *
   * Legacy (data of 7254da1): That release remembers a database drop only while its entry is in the spec, so
   * its drops are copied to the incarnations table.
   */
  async recordEarlierDrops(before: SetUsersResult | undefined): Promise<undefined> {
    for (const field of [...Object.keys(before?.drops ?? {}), ...(this.#wanted.oldDrops ?? [])]) {
      const name = databaseIn(field);
      if (!name) continue;
      // A drop in spec.databases may have been refused because the database belongs to a MysqlDatabase.
      // `#guard` then skips raising the drop counter, so that the first drop through that MysqlDatabase needs
      // no `confirmDrop`.
      if (before?.refused?.[field]) await this.#guard('database', name, false, () => this.#raise(name, 1));
      else await this.#raise(name, 1);
    }
    for (const name of new Set(this.#wanted.withdrawnDrops?.map(({ database }) => database)))
      await this.#guard('database', name, false, async () => this.#raise(name, await this.#counterOf(name)));
  }

  /**
   * Handles one drop request. Returns the reason if the drop is refused, and throws DatabaseLocked if a lock
   * prevents it. `isFresh` is true if an edit added the request and it has not been handled on this server
   * yet.
   */
  async handleRequest(database: WantedDatabase, isFresh: boolean): Promise<string | undefined> {
    const { name } = database;
    const { incarnation, isConfirmed, isFirst } = await this.#consentOf(database, isFresh);
    const exists = await hasDatabase(this.#session, name);
    if (!exists && !isFresh && !isConfirmed) return this.#raise(name, 1);
    const why = await this.#guard('database', name, true, async () => {
      if (exists && (isFirst || isConfirmed)) return this.#drop(name, incarnation);
      // Record the name as dropped once, so that any later drop needs `confirmDrop`. The record may be
      // missing because the data was restored from a backup taken before the first drop.
      await this.#raise(name, 1);
      return exists ? POSSIBLY_OLD_REQUEST : undefined;
    });
    // Raise the drop counter, which invalidates this `confirmDrop` value, even if the drop was refused.
    // Otherwise an unrelated edit of the spec would carry out the drop later.
    if (isConfirmed) await this.#raise(name, incarnation + 1);
    const field = `${fieldOf('databases', database)}.confirmDrop`;
    if (why === POSSIBLY_OLD_REQUEST) this.#kept.add(name);
    const lead = why === POSSIBLY_OLD_REQUEST ? 'To drop it' : 'Once that is resolved, to drop it';
    return (
      why && `${why.replace(/\.$/, '')}. ${lead} with all its data, set ${field} to ${await this.#idOf(name)}`
    );
  }

  /**
   * Works out which drops `handleRequest` would refuse because they may come from an old manifest, so that
   * `keptAmong` can be called without any change on the server. `isFresh` tells, for the field path of an
   * entry, whether its request has not been handled yet.
   */
  async predictRefusals(isFresh: (field: string) => boolean): Promise<void> {
    for (const database of this.#wanted.databases.filter(({ absent }) => absent)) {
      const { isFirst, isConfirmed } = await this.#consentOf(
        database,
        isFresh(fieldOf('databases', database)),
      );
      if (!isFirst && !isConfirmed && (await hasDatabase(this.#session, database.name)))
        this.#kept.add(database.name);
    }
  }

  /**
   * Returns a database to which one of the grants applies, and whose drop was refused because the request may
   * come from an old manifest. Returns undefined if there is none.
   */
  keptAmong(grants: readonly Grant[] = []): string | undefined {
    return [...this.#kept].find((name) => grants.some(({ on }) => on.startsWith(`${name}.`)));
  }

  /**
   * Drops the database. The drop counter of its name (incarnation) is raised first, so that the drop is
   * recorded even if this process dies while the statement runs.
   */
  async #drop(name: string, incarnation: number): Promise<undefined> {
    try {
      await dropDatabase(this.#session, name, () => this.#raise(name, incarnation + 1));
    } catch (error) {
      // Nothing was dropped, so reset the drop counter. Otherwise the retry would be refused as a second
      // drop.
      if (error instanceof DatabaseLocked) await this.#set(name, incarnation);
      throw error;
    }
  }

  /** Tells whether the entry may drop: as the first request for its name, or with the right `confirmDrop`. */
  async #consentOf({ name, confirmDrop }: WantedDatabase, isFresh: boolean) {
    const incarnation = await this.#counterOf(name);
    const isConfirmed = confirmDrop === (await this.#idOf(name));
    return { incarnation, isConfirmed, isFirst: isFresh && incarnation === 0 && !confirmDrop };
  }

  /**
   * Returns the drop counter of a name, including its withdrawn requests: those that left the spec before
   * they were carried out. Each counts like a drop, so that it drops nothing if a rollback brings it back.
   * The stored counter can be lower, because it is not raised for the database of a tenant.
   */
  async #counterOf(name: string): Promise<number> {
    const stored = await this.#incarnationOf(name);
    const withdrawn = this.#wanted.withdrawnDrops?.filter(({ database }) => database === name) ?? [];
    const ids = new Set(withdrawn.map(({ confirmDrop }) => confirmDrop));
    let counter = Math.max(stored, Number(withdrawn.length > 0));
    while (ids.has(this.#idAt(name, counter))) counter += 1;
    return counter;
  }

  async #incarnationOf(name: string): Promise<number> {
    this.#incarnations ??= await readIncarnations(this.#session);
    return this.#incarnations.get(name.toLowerCase()) ?? 0;
  }

  async #idOf(name: string): Promise<string> {
    return this.#idAt(name, await this.#counterOf(name));
  }

  #idAt(name: string, incarnation: number): string {
    return dropIdOf([this.#wanted.mysql ?? ''], name, incarnation);
  }

  async #raise(name: string, atLeast: number): Promise<undefined> {
    await this.#set(name, Math.max(atLeast, await this.#incarnationOf(name)));
  }

  async #set(name: string, incarnation: number): Promise<void> {
    if (incarnation === (await this.#incarnationOf(name))) return;
    await writeIncarnation(this.#session, name, incarnation);
    this.#incarnations?.set(name.toLowerCase(), incarnation);
  }
}
