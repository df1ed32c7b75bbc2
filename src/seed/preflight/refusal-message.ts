/**
 * Joins all problems that prevent copying the replication source into one message, so that the user does not
 * have to discover them one at a time.
 */

/**
 * The size limit of the refusal. The kubelet keeps 4,096 bytes of a termination message, and 12 KiB for all
 * containers of a pod.
 */
export const MAX_REFUSAL_BYTES = 2_800;

/** Shortens a text by removing its middle, because the end may contain the remedy. */
function withoutMiddle(text: string, maxChars: number): string {
  const characters = [...text];
  if (characters.length <= maxChars) return text;
  const half = Math.floor(maxChars / 2);
  return `${characters.slice(0, half).join('')}…${characters.slice(characters.length - half).join('')}`;
}

/** Returns the size of a text when it is encoded as a JSON string. */
const bytesOf = (text: string): number => Buffer.byteLength(JSON.stringify(text));

/**
 * Returns one message with the numbered obstacles. If it is too long, the longest obstacles are shortened.
 */
export function refusalOf(host: string, obstacles: readonly string[]): string {
  const within = (maxChars: number): string =>
    [
      `${host} cannot be followed yet.`,
      ...obstacles.map((text, index) => `(${index + 1}) ${withoutMiddle(text, maxChars)}.`),
    ].join(' ');
  let maxChars = MAX_REFUSAL_BYTES;
  while (maxChars > 0 && bytesOf(within(maxChars)) > MAX_REFUSAL_BYTES) maxChars = Math.floor(maxChars * 0.9);
  return within(maxChars);
}
