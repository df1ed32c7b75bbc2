/** How a run ended, in the form in which Kubernetes keeps it. */
import { Permanent, Retryable } from '../../errors.ts';
import { messageOf } from '../../util/message-of.ts';
import type { FailureReason, TerminationMessage } from '../status/termination-message.ts';
import { StoreError } from '../store/store.ts';

type Failed = Extract<TerminationMessage, { failed: unknown }>;

/** Kubernetes cuts longer messages. */
const MOST_BYTES = 4_096;

/** Whether the error's message is meant for a person. Any other one is a bug of ours, or trouble with a disk. */
export const isExpected = (error: unknown): boolean =>
  error instanceof StoreError || error instanceof Permanent || error instanceof Retryable;

/** `otherwise`: the reason when the store is not the one to blame. */
export function failureOf(error: unknown, otherwise: FailureReason): Failed {
  const reason = error instanceof StoreError && error.reason === 'refused' ? 'StoreRefused' : otherwise;
  return { failed: { reason, message: messageOf(error) } };
}

/** Still valid JSON when a message is too long. */
export function formatTerminationMessage(outcome: TerminationMessage): string {
  for (let most = MOST_BYTES; ; most = Math.floor(most / 2)) {
    const text = JSON.stringify(outcome, (_key, value: unknown) =>
      typeof value === 'string' && value.length > most ? `${value.slice(0, most)}…` : value,
    );
    if (Buffer.byteLength(text) <= MOST_BYTES) return text;
  }
}
