/** Answers the entries of spec.databases that have `ensure: absent`. */
import { fieldOf } from '../../api/users.ts';
import type { Grant, SetUsers, WantedDatabase, WantedUsers } from '../members.ts';
import type { MemberSession } from '../sql/member.ts';
import { DatabaseLocked, dropDatabase, hasDatabase } from './databases.ts';
import { dropIdOf, readIncarnations, writeIncarnation } from './incarnations.ts';
import type { Guard } from './owners-guard.ts';

const MAY_BE_OLD =
  'it is not dropped, because this entry was tried before or may be meant for an earlier database of that name, as after a rollback. To keep the database, remove ensure: absent';

const databaseIn = (field: string): string | undefined => /^spec\.databases\[(.+)]$/.exec(field)?.[1];

export class DatabaseDrops {
  readonly #session: MemberSession;
  readonly #wanted: WantedUsers;
  readonly #guard: Guard;
  readonly #kept = new Set<string>();
  #incarnations: Map<string, number> | undefined;

  /** `guard` must turn the server's lasting errors into refusals. */
  constructor(session: MemberSession, wanted: WantedUsers, guard: Guard) {
    this.#session = session;
    this.#wanted = wanted;
    this.#guard = guard;
  }

  /** Records the entries that an earlier release has answered. Its own traces go when the entries do. */
  async adoptEarlier(before: SetUsers | undefined): Promise<undefined> {
    for (const field of [...Object.keys(before?.drops ?? {}), ...(this.#wanted.oldDrops ?? [])]) {
      const name = databaseIn(field);
      if (!name) continue;
      // An entry that was refused says nothing about a tenant's database.
      if (before?.refused?.[field]) await this.#guard('database', name, false, () => this.#raise(name, 1));
      else await this.#raise(name, 1);
    }
  }

  /**
   * Resolves with why the database stays, if it does, and throws DatabaseLocked. `isFresh` says that an edit
   * has added the entry, and that the server has not answered it yet.
   */
  async answer(database: WantedDatabase, isFresh: boolean): Promise<string | undefined> {
    const { name, confirmDrop } = database;
    const incarnation = await this.#incarnationOf(name);
    const isConfirmed = confirmDrop === (await this.#idOf(name));
    const isFirst = isFresh && incarnation === 0 && !confirmDrop;
    const exists = await hasDatabase(this.#session, name);
    if (!exists && !isFresh && !isConfirmed) return this.#raise(name, 1);
    const why = await this.#guard('database', name, true, async () => {
      if (exists && (isFirst || isConfirmed)) return this.#drop(name, incarnation);
      // These data may be a restore from before this entry's drop, so it must not count as new next time.
      await this.#raise(name, 1);
      return exists ? MAY_BE_OLD : undefined;
    });
    // A confirmation holds once even if it was refused, or an unrelated edit would carry it out later.
    if (isConfirmed) await this.#raise(name, incarnation + 1);
    const field = `${fieldOf('databases', database)}.confirmDrop`;
    if (why === MAY_BE_OLD) this.#kept.add(name);
    const lead = why === MAY_BE_OLD ? 'To drop it' : 'Once that is resolved, to drop it';
    return (
      why && `${why.replace(/\.$/, '')}. ${lead} with all its data, set ${field} to ${await this.#idOf(name)}`
    );
  }

  /** A database in these grants that `answer` has kept because its entry may be an old one. */
  keptAmong(grants: readonly Grant[] = []): string | undefined {
    return [...this.#kept].find((name) => grants.some(({ on }) => on.startsWith(`${name}.`)));
  }

  /** The number is raised first, so that a drop that outlives this process has left its trace. */
  async #drop(name: string, incarnation: number): Promise<undefined> {
    try {
      await dropDatabase(this.#session, name, () => this.#raise(name, incarnation + 1));
    } catch (error) {
      // Nothing was dropped, and the same request is tried again.
      if (error instanceof DatabaseLocked) await this.#set(name, incarnation);
      throw error;
    }
  }

  async #incarnationOf(name: string): Promise<number> {
    this.#incarnations ??= await readIncarnations(this.#session);
    return this.#incarnations.get(name.toLowerCase()) ?? 0;
  }

  async #idOf(name: string): Promise<string> {
    return dropIdOf([this.#wanted.mysql ?? ''], name, await this.#incarnationOf(name));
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
