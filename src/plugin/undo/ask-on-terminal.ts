/** Asks the user a question that takes yes or no. */
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';

/** How long input is discarded before the question. What was typed during the restore is no answer to it. */
const DISCARD_MS = 100;

/**
 * Resolves with false at the end of the input, and rejects when `signal` aborts. There is no default answer,
 * because a stray Enter would throw away a restore.
 */
export async function askYesOrNo(
  question: string,
  signal: AbortSignal,
  input: Readable = process.stdin,
  output: Writable = process.stderr,
): Promise<boolean> {
  if (input.readableEnded) return false;
  // Without `terminal`, the terminal itself edits the line, and Ctrl-C stays a signal.
  const lines = createInterface({ input, terminal: false, signal });
  const answer = new Promise<boolean>((resolve) => {
    lines.once('close', () => resolve(false));
    const ask = (): boolean => output.write(`${question} Type yes or no: `);
    const onLine = (line: string): void => {
      if (/^\s*(y|yes|n|no)\s*$/i.test(line)) resolve(/y/i.test(line));
      else ask();
    };
    void pause(DISCARD_MS).then(() => {
      if (signal.aborted) return;
      lines.on('line', onLine);
      ask();
    });
  });
  try {
    const isYes = await answer;
    signal.throwIfAborted();
    return isYes;
  } finally {
    lines.close();
  }
}
