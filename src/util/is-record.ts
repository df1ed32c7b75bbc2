/** A type guard for objects in parsed JSON. */

/** True for what JSON calls an object: neither null nor an array. */
export const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
