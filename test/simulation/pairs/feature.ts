/** What the scenarios need to know of a feature in order to combine it with every other one. */
import type { JsonObject } from '../../../src/dev/fakes/kubernetes/index.ts';
import type { Run } from './run.ts';

export type Act = (run: Run) => void | Promise<void>;

/** Another feature may begin or end between the two acts, so neither may assume a state of the Mysql. */
export interface Workload {
  readonly begin?: Act;
  readonly end?: Act;
}

export interface Feature {
  readonly name: string;
  /** Fields of the manifest from its first day. */
  readonly created?: JsonObject;
  /** Before the Mysql is created. */
  readonly prepare?: (run: Run) => void;
  /** What other features cannot show beside this one. */
  readonly hides?: readonly string[];
  /** A reason of Ready or Protected that shows that the feature was used. */
  readonly shows: string;
  /** Called once for each scenario, so that the two acts can share variables. */
  readonly plain: () => Workload;
  /** By name: the same with something that goes wrong. It is over after `end`. */
  readonly troubles?: Readonly<Record<string, () => Workload>>;
}
