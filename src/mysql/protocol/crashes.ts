/** The last crashes of mysqld in a pod, oldest first: `STARTED:ENDED:REASON …`. */
import { type Codec, oneOf } from './codec.ts';

/** Times are seconds since the epoch. */
export interface Crash {
  /** The server was running then. */
  readonly runningAt: number;
  /** It had ended by then. */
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
