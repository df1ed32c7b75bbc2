/** One message names every obstacle, so that nobody has to find them one by one. */

/** The kubelet keeps 4,096 bytes of a termination message, and 12 KiB of all those of a pod. */
export const MOST_BYTES = 2_800;

/** The end stays too: it may be the remedy. */
function withoutMiddle(text: string, most: number): string {
  const characters = [...text];
  if (characters.length <= most) return text;
  const half = Math.floor(most / 2);
  return `${characters.slice(0, half).join('')}…${characters.slice(characters.length - half).join('')}`;
}

/** As it counts inside JSON. */
const bytesOf = (text: string): number => Buffer.byteLength(JSON.stringify(text));

/** Where they are too long together, the longest obstacles are shortened. */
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
