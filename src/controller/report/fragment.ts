/** The type of the functions that each contribute some fields to a Mysql's status. */
import type { MysqlStatus } from '../../api/mysql.ts';
import type { Decision } from '../decide/decision.ts';
import type { Facts } from '../facts/facts.ts';

/** Some fields of T. Undefined values are allowed, because `statusOf` drops them. */
export type Fields<T> = { readonly [Key in keyof T]?: T[Key] | undefined };

/** Returns the status fields that one feature owns. No two fragments return the same field. */
export type StatusFragment = (facts: Facts, decision: Decision) => Fields<MysqlStatus>;
