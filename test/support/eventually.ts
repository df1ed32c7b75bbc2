import { setTimeout as pause } from 'node:timers/promises';

/** Asks again until the answer is not false, and returns it. Throws after `seconds`, naming `what` it waited for. */
export async function eventually<T>(
  what: string,
  seconds: number,
  ask: () => Promise<T | false>,
): Promise<T> {
  const end = performance.now() + seconds * 1_000;
  for (;;) {
    const answer = await ask().catch((error: unknown) => {
      if (performance.now() > end) throw error;
      return false as const;
    });
    if (answer !== false) return answer;
    if (performance.now() > end) throw new Error(`not within ${seconds} s: ${what}`);
    await pause(100);
  }
}
