/**
 * Passes a working group from one contract test to the next, because real servers take seconds to form one. A
 * test keeps its group as its last step, so the group of a failed test is never reused.
 */
import type { Group } from './group.ts';

export class GroupReuse {
  #kept: { readonly group: Group; readonly size: number } | undefined;

  /** Returns the group for use in one test. Disposing of the result ends its servers, unless it is kept. */
  async lend(group: Group): Promise<Group> {
    await this.clear();
    const lent: Group = {
      ...group,
      [Symbol.asyncDispose]: async () => {
        if (this.#kept?.group !== lent) await group[Symbol.asyncDispose]();
      },
    };
    return lent;
  }

  /** Keeps a group from `lend`, which has `size` ONLINE members, for a later test. */
  keep(group: Group, size: number): void {
    this.#kept = { group, size };
  }

  /** Returns the kept group if it has `size` members, and otherwise ends it. */
  async take(size: number): Promise<Group | undefined> {
    if (this.#kept?.size !== size) await this.clear();
    const group = this.#kept?.group;
    this.#kept = undefined;
    return group;
  }

  /** Ends the servers of the kept group. */
  async clear(): Promise<void> {
    const group = this.#kept?.group;
    this.#kept = undefined;
    await group?.[Symbol.asyncDispose]();
  }
}
