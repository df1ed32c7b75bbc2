import { setTimeout as pause } from 'node:timers/promises';

const [MIN_PAUSE_MS, MAX_PAUSE_MS] = [100, 400];

/** Asks again until the answer is not false, and returns it. Throws after `seconds`, naming `what` it waited for. */
export async function eventually<T>(
  what: string,
  seconds: number,
  ask: () => Promise<T | false>,
): Promise<T> {
  const began = performance.now();
  const end = began + seconds * 1_000;
  for (;;) {
    const answer = await ask().catch((error: unknown) => {
      if (performance.now() > end) throw error;
      return false as const;
    });
    if (answer !== false) return answer;
    if (performance.now() > end) throw new Error(`not within ${seconds} s: ${what}`);
    // most questions cost a TLS login, so a long wait asks less often
    await pause(Math.min(MIN_PAUSE_MS + (performance.now() - began) / 20, MAX_PAUSE_MS));
  }
}
