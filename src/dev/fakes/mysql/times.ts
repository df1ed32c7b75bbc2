/**
 * How long a real group takes, in milliseconds. Measured on MySQL 9.7 with group_replication_member_expel_timeout = 0 on two cores. The
 * model divides these times by its speed.
 */
export interface Times {
  /** From the start of the process until it answers. */
  readonly start: number;
  /** From the silence of a member until the others see it UNREACHABLE. */
  readonly unreachable: number;
  /** From the silence of a member until the others expel it and, if it was the primary, elect another one. */
  readonly expel: number;
  /** From START GROUP_REPLICATION to ONLINE, when the missing transactions come from binary logs. */
  readonly recover: number;
  /** A clone, until the server restarts. */
  readonly clone: number;
  /** How long a member still believes its old view after SIGCONT. */
  readonly delusion: number;
  /** group_replication_unreachable_majority_timeout. */
  readonly unreachableMajority: number;
  /** Between two ticks of a member's agent. */
  readonly tick: number;
}

const MEASURED: Times = {
  start: 1_000,
  unreachable: 5_000,
  expel: 6_500,
  recover: 2_500,
  clone: 7_000,
  delusion: 3_000,
  unreachableMajority: 20_000,
  tick: 1_000,
};

export const timesAt = (speed: number): Times => ({
  start: MEASURED.start / speed,
  unreachable: MEASURED.unreachable / speed,
  expel: MEASURED.expel / speed,
  recover: MEASURED.recover / speed,
  clone: MEASURED.clone / speed,
  delusion: MEASURED.delusion / speed,
  unreachableMajority: MEASURED.unreachableMajority / speed,
  tick: Math.ceil(MEASURED.tick / speed),
});
