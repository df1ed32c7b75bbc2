/**
 * Defines the value in which the agent publishes the recent crashes of mysqld in its pod, oldest first:
 * `STARTED:ENDED:REASON …`.
 */
import { type Codec, oneOf } from './agent-value-codecs.ts';

/** One crash of mysqld, which happened between two times. Both are in seconds since the epoch. */
export interface Crash {
  /** A time before the crash at which mysqld was known to be running. */
  readonly runningAt: number;
  /** A time by which mysqld had exited. */
  readonly endedBy: number;
  readonly reason: 'OOMKilled' | 'Crashed';
}

const reasons = oneOf('OOMKilled', 'Crashed');

function crashIn(text: string): Crash | undefined {
  const [, runningAt, endedBy, word = ''] = /^(\d{1,10}):(\d{1,10}):(\w+)$/.exec(text) ?? [];
  const reason = reasons.read(word);
  return reason && { runningAt: Number(runningAt), endedBy: Number(endedBy), reason };
}

export const crashes: Codec<readonly Crash[]> = {
  write: (all) => all.map(({ runningAt, endedBy, reason }) => `${runningAt}:${endedBy}:${reason}`).join(' '),
  read(text) {
    const all = text.split(' ').map(crashIn);
    return all.every((crash) => crash !== undefined) ? all : undefined;
  },
};
