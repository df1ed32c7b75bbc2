/** Logs the progress of a long transfer every few seconds. */

/** The interval between progress lines, in milliseconds. */
const INTERVAL_MS = 5_000;

export class Progress implements Disposable {
  readonly #total: number;
  readonly #started = performance.now();
  readonly #timer: NodeJS.Timeout;
  #done = 0;

  /** Starts the periodic logging. `total` is the expected size of the transfer in bytes. */
  constructor(total: number, say: (text: string) => void, period = INTERVAL_MS) {
    this.#total = total;
    let before = 0;
    this.#timer = setInterval(() => {
      say(this.#line(((this.#done - before) * 1_000) / period));
      before = this.#done;
    }, period);
  }

  async *through(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      this.#done += chunk.length;
      yield chunk;
    }
  }

  get percent(): number {
    return this.#total === 0 ? 100 : Math.min(100, Math.floor((this.#done * 100) / this.#total));
  }

  #line(speed: number): string {
    const passed = (performance.now() - this.#started) / 1_000;
    const left = ((this.#total - this.#done) * passed) / this.#done;
    const end = this.#done > 0 ? `, ${formatDuration(Math.max(0, left))} left` : '';
    return `${formatSize(this.#done)} of ${formatSize(this.#total)} (${this.percent} %), ${formatSize(speed)}/s${end}`;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}

const UNITS = ['kB', 'MB', 'GB', 'TB'];

/** Formats a byte count, for example as "2.1 GB". */
export function formatSize(bytes: number): string {
  let value = bytes;
  let unit = 'bytes';
  for (const next of UNITS) {
    if (value < 999.5) break;
    value = value / 1_000;
    unit = next;
  }
  return `${value < 9.95 && unit !== 'bytes' ? value.toFixed(1) : Math.round(value)} ${unit}`;
}

/** Formats a duration, for example as "3 min". */
export function formatDuration(seconds: number): string {
  if (seconds < 99.5) return `${Math.round(seconds)} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 100 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
