/** Clients that take every connection that the Services give, and at once any that becomes free. */
import { eventually } from '../../support/eventually.ts';
import { Client, isFull } from './client.ts';
import { type Context, repeat } from './context.ts';

const RETRY_MS = 100;
const CONNECTING_AT_ONCE = 3;
/** The read Service picks a member by chance. After so many refusals in a row, all are full. */
const REFUSALS = 15;
const MAX_CONNECTIONS = 5_000;

export class Storm {
  readonly #uris: readonly string[];
  #held: Client[] = [];
  #running: AbortController | undefined;

  constructor({ uri, readUri }: Context) {
    this.#uris = [uri, readUri];
  }

  get isOn(): boolean {
    return this.#running !== undefined;
  }

  /** Returns their number once all connections are taken, on at least so many members. */
  async begin(members = 1): Promise<number> {
    this.#running ??= new AbortController();
    const { signal } = this.#running;
    await Promise.all(this.#uris.map((uri) => this.#exhaust(uri, members, signal)));
    return this.#held.length;
  }

  end(): void {
    this.#running?.abort();
    this.#running = undefined;
    for (const client of this.#held.splice(0)) client.close();
  }

  oneOnEachMember(): Client[] {
    const open = this.#held.filter(({ isOpen }) => isOpen);
    return [...new Map(open.map((client) => [client.serverId, client])).values()];
  }

  async #exhaust(uri: string, members: number, signal: AbortSignal): Promise<void> {
    let refusals = 0;
    const take = async () => {
      while (!signal.aborted && this.#held.length < MAX_CONNECTIONS) {
        const client = await Client.open(uri);
        if (signal.aborted) return client.close();
        refusals = 0;
        this.#held = [...this.#held.filter(({ isOpen }) => isOpen), client];
        await client.query('SELECT id FROM items WHERE id < 200 ORDER BY body');
      }
    };
    const count = (error: unknown) => {
      if (isFull(error)) refusals += 1;
    };
    for (let index = 0; index < CONNECTING_AT_ONCE; index += 1)
      void repeat(RETRY_MS, () => take().catch(count), signal);
    await eventually(
      'all connections are taken',
      90,
      async () => refusals >= REFUSALS && this.oneOnEachMember().length >= members,
    );
  }
}
