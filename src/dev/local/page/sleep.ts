/** When the function would be asleep on Knative. Here it is a part of this process, so only its requests can tell. */

/** Milliseconds without a request after which Knative takes the pod away (knative/base/function.yaml). */
export const WINDOW = 30_000;

export interface Spell {
  readonly from: number;
  /** Undefined: it is awake. */
  readonly to: number | undefined;
}

/** All times are in milliseconds since 1970. */
export class Sleep {
  /** When it was awake, the last time at the end. */
  readonly #spells: { from: number; last: number }[] = [];
  #underWay = 0;

  begun(now: number): void {
    const last = this.#spells.at(-1);
    if (!last || this.#isOver(last.last, now)) this.#spells.push({ from: now, last: now });
    else last.last = now;
    this.#underWay += 1;
  }

  answered(now: number): void {
    this.#underWay -= 1;
    const last = this.#spells.at(-1);
    if (last) last.last = now;
  }

  spells(now: number): readonly Spell[] {
    return this.#spells.map(({ from, last }, index) => {
      const isLast = index === this.#spells.length - 1;
      return { from, to: isLast && !this.#isOver(last, now) ? undefined : last + WINDOW };
    });
  }

  #isOver(last: number, now: number): boolean {
    return this.#underWay === 0 && now - last >= WINDOW;
  }
}
