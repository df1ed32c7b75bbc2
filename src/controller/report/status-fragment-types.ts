/** The types of the functions that each contribute some fields to a Mysql's status. */
import type { Mysql, MysqlStatus } from '../../api/mysql.ts';
import type { Deadline, WorkloadChange, WorkloadProperty } from '../../api/resync-status-types.ts';
import type { Decision } from '../decide/decision.ts';
import type { Facts } from '../facts/facts.ts';

/** Some fields of T. Undefined values are allowed, because `statusOf` drops them. */
export type Fields<T> = { readonly [Key in keyof T]?: T[Key] | undefined };

/** Returns the status fields that one feature owns. No two fragments return the same field. */
export type StatusFragment = (facts: Facts, decision: Decision) => Fields<MysqlStatus>;

/** The circumstances in which a feature needs a reconcile although no event has arrived. */
export interface ResyncNeeds {
  /**
   * The times from which the resync must trigger a reconcile, each with its reason. An entry without a time
   * is due at once, and entries that are false or undefined are ignored.
   */
  readonly deadlines?: readonly (Deadline | false | undefined)[];
  /**
   * The values that the StatefulSet and pods should have, such as the number of ready replicas. The resync
   * triggers a reconcile if a live value differs. An undefined value is not compared.
   */
  readonly expected?: Fields<Record<WorkloadProperty, string | number | boolean>>;
  /**
   * For each kind of change, such as the end of a Job, the time up to which the status reflects it, in
   * milliseconds since 1970. The resync triggers a reconcile if it finds a later change.
   */
  readonly seenUntil?: Partial<Record<WorkloadChange, number>>;
}

/**
 * Returns one feature's part of `status.resync`, given the Mysql with its new status. The result must not
 * contain a time computed from `now`: every reconcile would write the status, and so trigger the next one.
 */
export type ResyncFragment = (mysql: Required<Mysql>, now: Date) => ResyncNeeds;
