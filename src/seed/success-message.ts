/** Builds the message that the user sees in an Event when the initial copy for spec.follow has succeeded. */
import { abbreviateList } from '../util/abbreviate-list.ts';

/** The size limit of the message. Kubernetes allows 1 kB for the text of an Event. */
const MAX_BYTES = 900;
const MORE = 'The log of the Job has more notes.';
const MAX_NAMED = 8;

export function truncatedNameList(names: readonly string[]): string {
  return abbreviateList(names.slice(0, MAX_NAMED), names.length);
}

/**
 * Appends to `done` as many whole warnings as fit into an Event. The most important warnings must come first.
 */
export function seedSuccessMessage(done: string, warnings: readonly string[]): string {
  const whole = [done, ...warnings].join(' ');
  if (Buffer.byteLength(whole) <= MAX_BYTES) return whole;
  const fits = (text: string): boolean => Buffer.byteLength(`${text} ${MORE}`) <= MAX_BYTES;
  return `${warnings.reduce((text, warning) => (fits(`${text} ${warning}`) ? `${text} ${warning}` : text), done)} ${MORE}`;
}
