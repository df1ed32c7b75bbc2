/**
 * Combines abort signals without the leak of `AbortSignal.any`. Node keeps every timeout that is passed to
 * that function until its timer fires, and likewise every signal that is itself combined from a timeout. So
 * it never frees a timeout that has fired already.
 */

/** The signals from which each result was combined. They are held weakly, as Node holds them. */
const originals = new WeakMap<AbortSignal, readonly WeakRef<AbortSignal>[]>();

const originalsOf = (signal: AbortSignal): AbortSignal[] =>
  originals.get(signal)?.flatMap((original) => original.deref() ?? []) ?? [signal];

/** Returns a signal that aborts with the first of `signals`, and with its reason. */
export function anySignal(signals: readonly AbortSignal[]): AbortSignal {
  const aborted = signals.find((signal) => signal.aborted);
  if (aborted) return AbortSignal.abort(aborted.reason);
  const flat = signals.flatMap(originalsOf);
  const combined = AbortSignal.any(flat);
  originals.set(
    combined,
    flat.map((signal) => new WeakRef(signal)),
  );
  return combined;
}
