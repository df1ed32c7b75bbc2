/** What the operator and the agent need on a primary that has just been elected. */

/** An expression: this server is elected, and stays read-only until it has applied its backlog. */
export const IS_TAKING_OVER = `@@global.super_read_only AND EXISTS (SELECT 1 FROM performance_schema.threads
  WHERE NAME = 'thread/group_rpl/THD_primary_election_primary_process')`;

/**
 * At any other level such a primary holds back most statements, KILL among them. spec.config may also ask for
 * one at which reads wait for the applier. It fails on a server without the plugin, and before 8.0.14.
 */
export const NEVER_WAIT_FOR_GROUP = "SET SESSION group_replication_consistency = 'EVENTUAL'";
