/** The values that the tasks publish, and the task that writes them to the server. */
import { type Texts, type ValueName, type Values, writeValue } from '../../mysql/protocol/values.ts';
import type { Context, Task } from './task.ts';

export interface PublishPort {
  /** They last as long as the agent's session. */
  setPublished(texts: Texts): Promise<void>;
}

export class Publisher implements Pick<Context, 'publish' | 'published' | 'notify'> {
  /** Goes up with all that the operator should hear of. */
  news = 0;
  /** As much of `news` as the operator can read on the server. */
  writtenNews = 0;
  readonly #values = new Map<ValueName, unknown>();
  readonly #texts: Record<string, string> = {};
  /** The session that has all of the texts. */
  #writtenTo: number | undefined;

  readonly publish: Context['publish'] = (name, value, isNews = false) => {
    const text = writeValue(name, value);
    if (text === (this.#texts[name] ?? '')) return;
    this.#values.set(name, value);
    this.#texts[name] = text;
    this.#writtenTo = undefined;
    if (isNews) this.news += 1;
  };

  readonly published: Context['published'] = (name) =>
    this.#values.get(name) as Values[typeof name] | undefined;

  readonly notify = (): void => {
    this.news += 1;
  };

  flushing(port: PublishPort): Task {
    return async ({ state, connection }) => {
      if (state === 'DOWN') return;
      // first, as work in the background may publish meanwhile
      const [news, isWritten] = [this.news, this.#writtenTo === connection];
      this.#writtenTo = connection;
      try {
        if (!isWritten) await port.setPublished({ ...this.#texts });
        this.writtenNews = news;
      } catch (error) {
        this.#writtenTo = undefined;
        throw error;
      }
    };
  }
}
