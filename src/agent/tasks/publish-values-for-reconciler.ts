/** Collects the values that the tasks publish for the reconciler, and writes them to the server. */
import {
  type Texts,
  type ValueName,
  type Values,
  writeValue,
} from '../../mysql/agent-protocol/agent-published-values.ts';
import type { Context, Task } from './task-types.ts';

export interface PublishPort {
  /** Writes the values to the server, where they last as long as the agent's session. */
  setPublished(texts: Texts): Promise<void>;
}

export class Publisher implements Pick<Context, 'publish' | 'published' | 'notify'> {
  /** Counts the changes of which the reconciler should be notified. */
  changeCount = 0;
  /**
   * The value of `changeCount` at the last successful write, which is how many of the changes the reconciler
   * can already read.
   */
  writtenChangeCount = 0;
  readonly #values = new Map<ValueName, unknown>();
  readonly #texts: Record<string, string> = {};
  /**
   * The number of the agent's MySQL session (`Status.connection`) whose user variables hold all current
   * values. Undefined if a value has changed since the last write.
   */
  #writtenTo: number | undefined;

  readonly publish: Context['publish'] = (name, value, shouldNotify = false) => {
    const text = writeValue(name, value);
    if (text === (this.#texts[name] ?? '')) return;
    this.#values.set(name, value);
    this.#texts[name] = text;
    this.#writtenTo = undefined;
    if (shouldNotify) this.changeCount += 1;
  };

  readonly published: Context['published'] = (name) =>
    this.#values.get(name) as Values[typeof name] | undefined;

  readonly notify = (): void => {
    this.changeCount += 1;
  };

  flushing(port: PublishPort): Task {
    return async ({ state, connection }) => {
      if (state === 'DOWN') return;
      // Capture the state before the write, because background work may publish more while it runs.
      const changeCount = this.changeCount;
      const isWritten = this.#writtenTo === connection;
      this.#writtenTo = connection;
      try {
        if (!isWritten) await port.setPublished({ ...this.#texts });
        this.writtenChangeCount = changeCount;
      } catch (error) {
        this.#writtenTo = undefined;
        throw error;
      }
    };
  }
}
