/** What replication does not bring from the source: which of its events are enabled, and how its accounts differ. */
import type { FollowSettings } from '../../../mysql/follow-settings.ts';
import type { Difference } from '../../../mysql/source/difference.ts';
import { type Context, Disconnected, messageOf } from '../task.ts';
import { type Connection, type FollowPort, SourceError } from './port.ts';
import { differingAccounts } from './source.ts';

/** In units of `repeat`: a minute. */
const READ_EVERY = 6;

export class SourceDetails {
  differingAccounts: readonly string[];
  /** As of the last reading. Undefined before the first one, and after one that has failed. */
  differences: readonly Difference[] | undefined;
  readonly #context: Context;
  readonly #port: FollowPort;
  #dueAt = 0;
  #mode: FollowSettings['mode'] | undefined;

  constructor(context: Context, port: FollowPort, differing: readonly string[]) {
    this.#context = context;
    this.#port = port;
    this.differingAccounts = differing;
  }

  async readIfDue(connection: Connection, mode: FollowSettings['mode']): Promise<void> {
    const { clock, repeat } = this.#context;
    if (clock.now() < this.#dueAt && mode === this.#mode) return;
    [this.#dueAt, this.#mode] = [clock.now() + READ_EVERY * repeat, mode];
    await this.read(connection);
  }

  /** What fails leaves what was read last. A full volume must not keep the channel from being checked. */
  async read(connection: Connection): Promise<void> {
    const { source, member } = this.#port;
    await this.#attempt(async () => member.saveSourceEvents(await source.enabledEvents(connection)));
    this.differences = undefined;
    await this.#attempt(async () => {
      this.differingAccounts = differingAccounts(await source.accounts(connection), await member.accounts());
      const detail = 'it was created, dropped or given a password on the source';
      this.differences = this.differingAccounts.map((name) => ({ kind: 'account', name, detail }));
    });
  }

  async #attempt(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (error instanceof SourceError || error instanceof Disconnected) return;
      this.#context.log(`the events and accounts of the source were not noted: ${messageOf(error)}`);
    }
  }
}
