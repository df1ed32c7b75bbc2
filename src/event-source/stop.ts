/** The error with which a source stops, rather than skip a change in silence. */
import { hash } from 'node:crypto';
import type { StopReason } from '../api/source.ts';

/**
 * Returns the id of a stop, with which the user allows the source to go on. It names one cause at one place
 * in the log, so an annotation that stays in a manifest allows nothing else.
 */
export const stopId = (...cause: readonly string[]): string => hash('sha256', cause.join('\0')).slice(0, 12);

export class Stop extends Error {
  override readonly name = 'Stop';
  readonly reason: StopReason;
  readonly id: string;
  /**
   * The sentence in the status that introduces the kubectl command for a skip, and says what that command
   * does.
   */
  readonly skipping: string;

  constructor(reason: StopReason, id: string, message: string, skipping: string) {
    super(message);
    this.reason = reason;
    this.id = id;
    this.skipping = skipping;
  }
}
