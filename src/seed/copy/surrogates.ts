/**
 * Old servers took surrogates in UTF-8, as Java clients wrote them for emoji. MySQL refuses those bytes now, but still makes them of UTF-32, in
 * which such text therefore travels.
 */
import type { MakeRecoder } from './load-file.ts';

export const asUtf32: MakeRecoder = (put) => {
  let point = 0;
  let missing = 0;
  return {
    push(byte) {
      if (missing > 0) {
        point = (point << 6) | (byte & 0x3f);
        missing -= 1;
      } else {
        const leadingOnes = Math.clz32(~byte << 24);
        point = byte & (0x7f >> leadingOnes);
        missing = Math.max(0, leadingOnes - 1);
      }
      if (missing === 0) for (const shift of [24, 16, 8, 0]) put((point >> shift) & 0xff);
    },
    endValue() {
      missing = 0;
    },
  };
};
