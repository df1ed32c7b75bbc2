/** Joins all obstacles into one message, so that the user does not have to discover them one at a time. */

/**
 * The size limit of the refusal. The kubelet keeps 4,096 bytes of a termination message, and 12 KiB for all
 * containers of a pod.
 */
export const MOST_BYTES = 2_800;

/** Shortens a text by removing its middle, because the end may contain the remedy. */
function withoutMiddle(text: string, most: number): string {
  const characters = [...text];
  if (characters.length <= most) return text;
  const half = Math.floor(most / 2);
  return `${characters.slice(0, half).join('')}…${characters.slice(characters.length - half).join('')}`;
}

/** Returns the size of a text when it is encoded as a JSON string. */
const bytesOf = (text: string): number => Buffer.byteLength(JSON.stringify(text));

/**
 * Returns one message with the numbered obstacles. If it is too long, the longest obstacles are shortened.
 */
export function refusalOf(host: string, obstacles: readonly string[]): string {
  const within = (most: number): string =>
    [
      `${host} cannot be followed yet.`,
      ...obstacles.map((text, index) => `(${index + 1}) ${withoutMiddle(text, most)}.`),
    ].join(' ');
  let most = MOST_BYTES;
  while (most > 0 && bytesOf(within(most)) > MOST_BYTES) most = Math.floor(most * 0.9);
  return within(most);
}
