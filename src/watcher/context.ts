/** Defines what the parts of the watcher share and pass to each other. */
import type { Logger } from 'pino';
import type { Kind } from '../kubernetes/client-interface.ts';
import type { Verb } from '../runtime/event/reference-event.ts';
import type { Limits } from './limits.ts';

export interface Context {
  readonly limits: Limits;
  readonly log: Logger;
  /** Aborts when the watcher stops. */
  readonly signal: AbortSignal;
}

/** An event to deliver. It is all that the watcher keeps of an object. */
export interface Change {
  readonly verb: Verb;
  readonly kind: Kind;
  readonly namespace: string;
  readonly name: string;
}
