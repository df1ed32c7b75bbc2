/** Builds the message of a successful seed, which the user sees in an Event. */
import { andMore } from '../util/and-more.ts';

/** The size limit of the message. Kubernetes allows 1 kB for the text of an Event. */
const MOST_BYTES = 900;
const MORE = 'The log of the Job has more notes.';
const MOST_NAMED = 8;

export function someOf(names: readonly string[]): string {
  return andMore(names.slice(0, MOST_NAMED), names.length);
}

/**
 * Appends to `done` as many whole warnings as fit into an Event. The most important warnings must come first.
 */
export function outcomeMessage(done: string, notes: readonly string[]): string {
  const whole = [done, ...notes].join(' ');
  if (Buffer.byteLength(whole) <= MOST_BYTES) return whole;
  const fits = (text: string): boolean => Buffer.byteLength(`${text} ${MORE}`) <= MOST_BYTES;
  return `${notes.reduce((text, note) => (fits(`${text} ${note}`) ? `${text} ${note}` : text), done)} ${MORE}`;
}
