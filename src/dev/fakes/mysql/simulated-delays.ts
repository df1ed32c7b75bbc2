/** Defines the delays of the simulated Group Replication. */

/**
 * The durations of events in a real group, in milliseconds. They were measured on MySQL 9.7 with
 * group_replication_member_expel_timeout = 0, on two cores. The model divides them by its speed.
 */
export interface SimulatedDelays {
  /** The time from the start of mysqld until it accepts queries. */
  readonly start: number;
  /** How long a member must be silent before the others report it as UNREACHABLE. */
  readonly unreachable: number;
  /**
   * How long a member must be silent before the others expel it and, if it was the primary, elect another
   * one.
   */
  readonly expel: number;
  /** The time from START GROUP_REPLICATION to ONLINE, when the missing transactions come from binary logs. */
  readonly recover: number;
  /** The time from the start of a clone until the recipient restarts. */
  readonly clone: number;
  /** How long an expelled member still reports its old group view after SIGCONT. */
  readonly staleView: number;
  /**
   * How long a member waits for a majority before it goes to ERROR:
   * group_replication_unreachable_majority_timeout.
   */
  readonly unreachableMajority: number;
  /** The interval between two iterations of the main loop of a member's agent. */
  readonly tick: number;
}

const MEASURED: SimulatedDelays = {
  start: 1_000,
  unreachable: 5_000,
  expel: 6_500,
  recover: 2_500,
  clone: 7_000,
  staleView: 3_000,
  unreachableMajority: 20_000,
  tick: 1_000,
};

export const delaysAtSpeed = (speed: number): SimulatedDelays => ({
  start: MEASURED.start / speed,
  unreachable: MEASURED.unreachable / speed,
  expel: MEASURED.expel / speed,
  recover: MEASURED.recover / speed,
  clone: MEASURED.clone / speed,
  staleView: MEASURED.staleView / speed,
  unreachableMajority: MEASURED.unreachableMajority / speed,
  tick: Math.ceil(MEASURED.tick / speed),
});
